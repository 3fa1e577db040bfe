using Mesh;

namespace AkkaBank;

[MeshService("account")]
public interface IAccount
{
    ValueTask<Balance> Deposit(long amount);

    ValueTask<Balance> Withdraw(long amount);

    [ReadOnly]
    ValueTask<Balance> GetBalance();
}

public sealed record Account
{
    public long Amount { get; init; }
}

/// <summary>The entity. Mesh runs the changes of one account one at a time, and stores each change before it replies.</summary>
public sealed class AccountService(IState<Account> state, IMeshState node) : IAccount
{
    public ValueTask<Balance> Deposit(long amount) => Book(amount);

    public ValueTask<Balance> Withdraw(long amount)
    {
        if (amount < 1 || amount > state.Value.Amount)
        {
            throw MeshException.Refused("bad-amount", $"Cannot withdraw {amount}. The balance is {state.Value.Amount}.");
        }

        return Book(-amount);
    }

    public ValueTask<Balance> GetBalance() => new(new Balance(state.Value.Amount, node.NodeName));

    private ValueTask<Balance> Book(long change)
    {
        state.Value = new() { Amount = checked(state.Value.Amount + change) };
        return GetBalance();
    }
}
