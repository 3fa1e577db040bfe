using Xunit.Sdk;

namespace AkkaBank.Drills;

/// <summary>Proves that the drill's check can fail.</summary>
public sealed class NumberedAccountTests
{
    private readonly NumberedAccount _account = new("anna");

    [Fact]
    public void Confirm_OnceAndInOrder_Passes()
    {
        _account.Confirm(_account.CreateNext(4), Run(1, 2, 3, 4));

        Assert.Equal(10, _account.ExpectedBalance);
    }

    [Theory]
    [InlineData(1, 2, 4)]
    [InlineData(1, 2, 2, 3, 4)]
    [InlineData(1, 3, 2, 4)]
    public void Confirm_LostRepeatedOrReordered_Fails(params int[] order) =>
        Assert.Throws<TrueException>(() => _account.Confirm(_account.CreateNext(4), Run(order)));

    /// <summary>Returns the replies to four deposits that take effect in this order. A lost deposit gets the reply that was expected.</summary>
    private static Balance[] Run(params int[] order)
    {
        long[] replies = [1, 3, 6, 10];
        var balance = 0;
        foreach (var number in order)
        {
            replies[number - 1] = balance += number;
        }

        return [.. replies.Select(amount => new Balance(amount, "north"))];
    }
}
