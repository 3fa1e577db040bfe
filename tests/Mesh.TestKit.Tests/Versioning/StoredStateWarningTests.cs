using System.Text.Json.Serialization;
using Mesh.Tests.Support;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Versioning;

public sealed class StoredStateWarningTests(ITestOutputHelper output) : IAsyncLifetime
{
    private const string UnknownMembers = "state-members-unknown";

    private readonly ObservedCluster _test = new(output);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _test.StopAsync();

    [Fact]
    public async Task Load_MemberRenamed_WarnsAndRaisesAnAlarm()
    {
        await StoreBalanceAsync("anna");
        await _test.RedeployAsync(mesh => mesh.AddService<IWallet, Wallet<Renamed>>());

        await _test.Cluster.Get<IWallet>("anna").Add(1);
        await _test.Cluster.Settle();

        Mentions.Any(_test.Log, "Warning", "wallet", "anna", "balance", "JsonPropertyName");
        Mentions.All(Assert.Single(_test.Alarms, alarm => alarm.Kind == UnknownMembers).Text, "wallet", "balance");
    }

    [Fact]
    public async Task Load_MemberBelongsToAnotherRunningVersion_WarnsOnlyAfterThatVersionHasLeft()
    {
        var keys = Enumerable.Range(0, 20).Select(number => $"key{number}").ToArray();
        await StoreBalanceAsync(keys);
        var oldNode = _test.Cluster.Nodes.Single();
        var newNode = await _test.AddNodeAsync(mesh => mesh.AddService<IWallet, Wallet<Renamed>>());

        await _test.Cluster.Get<IWallet>(keys.First(key => _test.Cluster.OwnerOf<IWallet>(key) == newNode)).Add(1);
        _test.Clock.Advance(TimeSpan.FromMinutes(2));
        await _test.Cluster.Settle();
        Assert.False(_test.HasLogged("balance"));

        await _test.Cluster.StopNode(oldNode.Name);
        await _test.AdvanceUntilAsync(() => _test.Alarms.Any(alarm => alarm.Kind == UnknownMembers), TimeSpan.FromMinutes(1));
    }

    [Fact]
    public Task Load_OldNameKeptByAttribute_ReadsTheValueWithoutAWarning() => AssertNoWarningAsync<Attributed>(501);

    [Fact]
    public Task Load_OldNameKeptAsSetter_ReadsTheValueWithoutAWarning() => AssertNoWarningAsync<Migrated>(501);

    [Fact]
    public Task Load_RemovedMemberIsIgnored_DoesNotWarn() => AssertNoWarningAsync<Ignored>(1);

    [Fact]
    public async Task Commit_StateGrows_WarnsBeforeTheLimitAndLogsTheRefusal()
    {
        await _test.StartAsync(mesh => mesh.AddService<IChat, Chat>());
        var chat = _test.Cluster.Get<IChat>("anna");

        await chat.Add(400_000);
        Assert.False(_test.HasLogged("chat", "bytes"));

        await chat.Add(200_000);
        await chat.Add(1);
        Assert.Single(_test.Log, line => Mentions.Has(line, "Warning", "anna", "chat", "600011", "1048576"));
        Assert.Single(_test.Log, line => Mentions.Has(line, "chat", "bytes"));

        var refusal = await Assert.ThrowsAsync<MeshException>(() => chat.Add(500_000).AsTask());
        Assert.Equal("state-refused", refusal.Code);
        Mentions.All(refusal.Message, "1048576", "IStateMap");
        Mentions.Any(_test.Log, "Error", "anna", "chat", "1048576", "IStateMap");
    }

    private async Task StoreBalanceAsync(params string[] keys)
    {
        await _test.StartAsync(mesh => mesh.AddService<IWallet, Wallet<Original>>());
        foreach (var key in keys)
        {
            await _test.Cluster.Get<IWallet>(key).Add(500);
        }
    }

    private async Task AssertNoWarningAsync<TState>(long expectedTotal)
        where TState : class, ITotal, new()
    {
        await StoreBalanceAsync("anna");
        await _test.RedeployAsync(mesh => mesh.AddService<IWallet, Wallet<TState>>());

        Assert.Equal(expectedTotal, await _test.Cluster.Get<IWallet>("anna").Add(1));
        Assert.False(_test.HasLogged("balance"));
    }

    [MeshService("wallet")]
    public interface IWallet
    {
        ValueTask<long> Add(long cents);
    }

    [MeshService("chat")]
    public interface IChat
    {
        ValueTask Add(int characters);
    }

    public interface ITotal
    {
        long Add(long cents);
    }

    public sealed class Original : ITotal
    {
        public long Balance { get; set; }

        public long Add(long cents) => Balance += cents;
    }

    public sealed class Renamed : ITotal
    {
        public long Cents { get; set; }

        public long Add(long cents) => Cents += cents;
    }

    public sealed class Attributed : ITotal
    {
        [JsonPropertyName("balance")]
        public long Cents { get; set; }

        public long Add(long cents) => Cents += cents;
    }

    public sealed class Migrated : ITotal
    {
        public long Cents { get; set; }

        [JsonInclude]
        internal long Balance { init => Cents = value; }

        public long Add(long cents) => Cents += cents;
    }

    public sealed class Ignored : ITotal
    {
        public long Cents { get; set; }

        [JsonIgnore]
        public long Balance { get; init; }

        public long Add(long cents) => Cents += cents;
    }

    public sealed record History
    {
        public string Text { get; init; } = "";
    }

    internal sealed class Wallet<TState>(IState<TState> state) : IWallet
        where TState : class, ITotal, new()
    {
        public ValueTask<long> Add(long cents) => new(state.Value.Add(cents));
    }

    internal sealed class Chat(IState<History> state) : IChat
    {
        public ValueTask Add(int characters)
        {
            state.Value = new() { Text = state.Value.Text + new string('a', characters) };
            return default;
        }
    }
}
