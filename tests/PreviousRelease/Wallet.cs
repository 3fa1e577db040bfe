using Mesh;

namespace PreviousRelease;

/// <summary>Stores each kind of value that <c>--check-stored-data</c> reads, in more than one page.</summary>
[MeshService("wallet")]
public interface IWallet
{
    ValueTask Open(int entries);

    ValueTask Book(Sum sum);
}

/// <summary>The wallet after a rename of <see cref="Sum.Balance"/>.</summary>
[MeshService("wallet")]
public interface IRenamedWallet
{
    ValueTask Book(RenamedSum sum);
}

public sealed record Sum
{
    public long Balance { get; init; }
}

public sealed record RenamedSum
{
    public long Cents { get; init; }
}

public sealed class WalletService(IState<Sum> state, IStateMap<int, Sum> years, IMessages messages, IReminders<IWallet> reminders) : IWallet
{
    public ValueTask Open(int entries)
    {
        var sum = state.Value = new() { Balance = 500 };
        for (var year = 0; year < entries; year++)
        {
            years.Set(year, sum);
        }

        messages.To<IWallet>("closed").Send(wallet => wallet.Book(sum));
        reminders.Set("interest", TimeSpan.FromDays(1), wallet => wallet.Book(sum));
        return default;
    }

    /// <summary>Fails, so that its messages stay in the store.</summary>
    public ValueTask Book(Sum sum) => throw new InvalidOperationException("The wallet is closed.");
}

public sealed class RenamedWalletService(IState<RenamedSum> state, IStateMap<int, RenamedSum> years) : IRenamedWallet
{
    public ValueTask Book(RenamedSum sum)
    {
        years.Set(0, state.Value = sum);
        return default;
    }
}
