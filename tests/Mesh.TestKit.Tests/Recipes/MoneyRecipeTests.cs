using System.Text.Json.Serialization;
using Mesh.Configuration;
using Mesh.Tests.Support;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Recipes;

/// <summary>Runs the manual's examples that move money.</summary>
public sealed class MoneyRecipeTests(ITestOutputHelper output) : IAsyncLifetime
{
    private readonly ObservedCluster _node = new(output);

    private MeshTestCluster Cluster => _node.Cluster;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _node.StopAsync();

    [Fact]
    public async Task Account_RepeatedDepositAndInvalidTransfers_KeepsTheTotal()
    {
        await _node.StartAsync(mesh => mesh.AddService<IAccount, AccountService>());
        await DepositAsync("anna", 100, "payment-1");
        await DepositAsync("anna", 100, "payment-1");
        var anna = Cluster.Get<IAccount>("anna");

        await AssertRefusedAsync("bad-amount", async () => await anna.Transfer("ben", -50));
        await AssertRefusedAsync("insufficient-funds", async () => await anna.Transfer("ben", 101));
        Assert.Equal(70, await anna.Transfer("ben", 30));

        await ExpectAsync<IAccount, Balance>("ben", new() { Cents = 30 });
    }

    [Fact]
    public async Task UnlimitedAttempts_TwelveFailures_DeliversTheMessage()
    {
        await _node.StartAsync(mesh =>
        {
            mesh.AddFilter<Outage>();
            // recipe: docs/guides/failures.md
            mesh.AddService<IAccount, AccountService>(account =>
            {
                account.MessageAttempts = Mesh.ServiceSettings.UnlimitedAttempts;   // mesh.services.account.message-attempts = unlimited
                account.MaxRetryDelay = TimeSpan.FromMinutes(1);                    // mesh.services.account.max-retry-delay
            });
            // end recipe
        });

        await DepositAsync("anna", 100, "payment-1");
        await _node.AdvanceUntilAsync(() => _node.Calls.Received.Count > Outage.Failures, TimeSpan.FromMinutes(1));

        await ExpectAsync<IAccount, Balance>("anna", new() { Cents = 100 });
    }

    [Fact]
    public async Task StrictOrder_MessageHasFailed_HoldsBackTheNext()
    {
        await _node.StartAsync(mesh =>
        {
            mesh.AddFilter<Outage>();
            // recipe: docs/guides/messages.md
            mesh.AddService<IAccount, AccountService>(account => account.MessageOrder = MessageOrder.Strict);
            // end recipe
        });

        await DepositAsync("anna", 1, "payment-1");
        await DepositAsync("anna", 2, "payment-2");
        await _node.AdvanceUntilAsync(() => _node.HasLogged("Mailbox blocked"), TimeSpan.Zero);

        Assert.Single(_node.Calls.Received);
    }

    [Fact]
    public async Task Wallet_InvalidAmounts_AreNotInItsHistory()
    {
        await _node.StartAsync(mesh => mesh.AddService<IWallet, WalletService>());
        var wallet = Cluster.Get<IWallet>("anna");
        await wallet.Deposit(100);

        await AssertRefusedAsync("bad-amount", async () => await wallet.Withdraw(-1));
        await AssertRefusedAsync("bad-amount", async () => await wallet.Deposit(-200));
        await AssertRefusedAsync("insufficient-funds", async () => await wallet.Withdraw(101));
        await wallet.Withdraw(30);
        await wallet.Rebuild();

        Assert.Equal(100, (await wallet.AsOf(1)).Cents);
        await ExpectAsync<IWallet, Wallet>("anna", new() { Version = 2, Cents = 70 });
    }

    [Fact]
    public async Task Bonus_OrderIsRepeated_IsEarnedOnce()
    {
        await _node.StartAsync(mesh => mesh.AddService<ICheckout, CheckoutService>().AddService<IBonus, BonusService>());
        var checkout = Cluster.Get<ICheckout>("anna", new() { RequestId = "order-1" });

        await checkout.Order("1", 10);
        await checkout.Order("1", 10);
        await Cluster.Get<ICheckout>("anna").Order("2", 1);

        await ExpectAsync<IBonus, Bonus>("anna", new() { Points = 11 });
    }

    private static async Task AssertRefusedAsync(string code, Func<Task> call) =>
        Assert.Equal(code, (await Assert.ThrowsAsync<MeshException>(call)).Code);

    private Task ExpectAsync<TContract, TState>(string key, TState expected)
        where TContract : class
        where TState : class => Eventually.Async(
            async () => await Cluster.Query<TContract, TState>().AnyAsync(found => found.Key == key && expected.Equals(found.Value)),
            () => $"the state of {key} is not {expected}",
            TimeSpan.FromMinutes(1));

    private async Task DepositAsync(string key, long cents, string messageId)
    {
        await Cluster.SendAsync(
            messages => messages.To<IAccount>(key).Send(account => account.Deposit(cents)), new() { MessageId = messageId });
        await Cluster.Settle();
    }

    internal sealed class Outage(Calls calls) : IMeshFilter
    {
        public const int Failures = 12;

        public async ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next)
        {
            await calls.Record("attempt");
            await (calls.Received.Count > Failures ? next(call) : throw new IOException("A dependency is down."));
        }
    }

    // recipe: docs/guides/messages.md
    [MeshService("account")]
    public interface IAccount
    {
        ValueTask<long> Transfer(string to, long cents);

        [MeshInternal]                                                           // HTTP callers must not create money
        ValueTask Deposit(long cents);
    }

    public sealed record Balance
    {
        public long Cents { get; init; }
    }

    public sealed class AccountService(IState<Balance> state, IMessages messages) : IAccount
    {
        public ValueTask<long> Transfer(string to, long cents)
        {
            if (cents < 1)
            {
                throw MeshException.Refused("bad-amount", $"The amount must be at least 1 cent, but is {cents}.");
            }

            if (state.Value.Cents < cents)
            {
                throw MeshException.Refused("insufficient-funds", $"Cannot transfer {cents} cents: the balance is {state.Value.Cents}.");
            }

            state.Value = new() { Cents = state.Value.Cents - cents };
            messages.To<IAccount>(to).Send(account => account.Deposit(cents));   // committed together with the new balance
            return new(state.Value.Cents);
        }

        public ValueTask Deposit(long cents)
        {
            state.Value = new() { Cents = state.Value.Cents + cents };
            return default;
        }
    }
    // end recipe

    // recipe: docs/guides/collections.md
    [JsonDerivedType(typeof(Deposited), "deposited")]
    [JsonDerivedType(typeof(Withdrawn), "withdrawn")]
    public abstract record WalletEvent;

    public sealed record Deposited(long Cents) : WalletEvent;

    public sealed record Withdrawn(long Cents) : WalletEvent;

    public sealed record Wallet
    {
        public long Version { get; init; }

        public long Cents { get; init; }

        public Wallet Apply(WalletEvent change) => change switch
        {
            Deposited deposit => this with { Version = Version + 1, Cents = Cents + deposit.Cents },
            Withdrawn withdrawal => this with { Version = Version + 1, Cents = Cents - withdrawal.Cents },
            _ => throw new ArgumentOutOfRangeException(nameof(change)),
        };
    }

    [MeshService("wallet")]
    public interface IWallet
    {
        ValueTask Deposit(long cents);

        ValueTask Withdraw(long cents);

        [ReadOnly]
        ValueTask<Wallet> AsOf(long version);

        /// <summary>Computes the state again, after a change of Apply.</summary>
        [MeshInternal]
        ValueTask Rebuild();
    }

    public sealed class WalletService(IState<Wallet> state, [MeshCollection("events")] IStateMap<long, WalletEvent> events) : IWallet
    {
        public ValueTask Deposit(long cents) => Append(new Deposited(CheckAmount(cents)));

        public ValueTask Withdraw(long cents) => CheckAmount(cents) <= state.Value.Cents
            ? Append(new Withdrawn(cents))
            : throw MeshException.Refused("insufficient-funds", $"The wallet has only {state.Value.Cents} cents.");

        public ValueTask<Wallet> AsOf(long version) =>
            events.Values(KeyRange.Through(version)).AggregateAsync(new Wallet(), (wallet, change) => wallet.Apply(change));

        public async ValueTask Rebuild() => state.Value = await AsOf(long.MaxValue);

        private static long CheckAmount(long cents) =>
            cents > 0 ? cents : throw MeshException.Refused("bad-amount", $"The amount must be at least 1 cent, but is {cents}.");

        private ValueTask Append(WalletEvent change)
        {
            state.Value = state.Value.Apply(change);
            events.Set(state.Value.Version, change);
            return default;
        }
    }
    // end recipe

    // recipe: docs/guides/events.md
    public sealed record OrderPlaced(string Order, decimal Total);

    [MeshService("checkout")]
    public interface ICheckout
    {
        ValueTask Order(string order, decimal total);
    }

    public sealed class CheckoutService(IEvents events) : ICheckout
    {
        public ValueTask Order(string order, decimal total)
        {
            events.Publish(new OrderPlaced(order, total));   // checkout/anna publishes to order-placed/anna
            return default;
        }
    }

    [MeshService("bonus")]
    public interface IBonus
    {
        [On<OrderPlaced>]                                    // bonus/anna receives the events of order-placed/anna
        ValueTask Earn(OrderPlaced order);
    }

    public sealed record Bonus
    {
        public decimal Points { get; init; }
    }

    public sealed class BonusService(IState<Bonus> state) : IBonus
    {
        public ValueTask Earn(OrderPlaced order)
        {
            state.Value = new() { Points = state.Value.Points + order.Total };
            return default;
        }
    }
    // end recipe
}
