namespace AkkaBank.Drills;

/// <summary>Numbers the deposits of one account, and checks their replies.</summary>
/// <remarks>
/// Deposit number n has the amount n, so its reply must be 1 + 2 + ... + n. A loss lowers that sum, a repeat raises it, and a deposit
/// that overtakes another gets a sum without it.
/// </remarks>
public sealed class NumberedAccount(string name)
{
    public string Name => name;

    /// <summary>How many deposits have been answered correctly.</summary>
    public int Confirmed { get; private set; }

    /// <summary>The node that ran the last deposit.</summary>
    public string? Node { get; private set; }

    public long ExpectedBalance => SumUpTo(Confirmed);

    public Deposit[] CreateNext(int count) => [.. Enumerable.Range(Confirmed + 1, count).Select(number => new Deposit(name, number))];

    public void Confirm(Deposit[] deposits, Balance[] replies)
    {
        Assert.Equal(deposits.Length, replies.Length);
        foreach (var (deposit, reply) in deposits.Zip(replies))
        {
            Assert.True(
                reply.Amount == SumUpTo(deposit.Amount),
                $"Deposit {deposit.Amount} of {name} left the balance {reply.Amount} on {reply.Node}, instead of {SumUpTo(deposit.Amount)}.");
        }

        Confirmed += deposits.Length;
        Node = replies[^1].Node;
    }

    private static long SumUpTo(long number) => number * (number + 1) / 2;
}
