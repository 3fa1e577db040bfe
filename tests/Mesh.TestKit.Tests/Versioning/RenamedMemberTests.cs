using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Tests.Support;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Versioning;

/// <summary>State and entries that one version has stored, and that another version reads with other members.</summary>
public sealed class RenamedMemberTests(ITestOutputHelper output) : IAsyncLifetime
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly ObservedCluster _test = new(output);
    private DirectoryInfo? _directory;

    [MeshService("wallet")]
    public interface IWallet
    {
        ValueTask<long> AddToState(long cents);

        ValueTask<long> AddToEntry(long cents);

        ValueTask<long> AddToAllEntries(long cents);

        ValueTask ReplaceEntry();

        ValueTask<string> Describe();

        ValueTask Deposit(long cents);

        ValueTask Remind();
    }

    [MeshService("wallet")]
    public interface IClosedWallet
    {
        ValueTask<long> GetBalance();
    }

    public interface ISum
    {
        long Add(long cents);
    }

    private IWallet Wallet => _test.Cluster.Get<IWallet>("anna");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _test.StopAsync();
        _directory?.Delete(recursive: true);
    }

    [Fact]
    public async Task Call_MemberRenamed_IsRefusedAndTheDataStaysWhole()
    {
        await StoreAsync<Original>();
        await _test.RedeployAsync(Add<Renamed>);

        await AssertRefusedAsync(() => Wallet.AddToState(1).AsTask());
        await AssertRefusedAsync(() => Wallet.AddToEntry(1).AsTask());
        await AssertRefusedAsync(() => Wallet.AddToAllEntries(1).AsTask());

        await _test.RedeployAsync(Add<Original>);
        Assert.Equal("""{"balance":500} {"balance":500}""", await Wallet.Describe());
    }

    [Fact]
    public async Task MessageAndReminder_MemberOfStateRenamed_RunAfterTheRollback()
    {
        await StoreAsync<Original>();
        await Wallet.Remind();
        await _test.RedeployAsync(Add<Renamed>);
        var mesh = _test.Cluster.Nodes.Single().Services.GetRequiredService<IMesh>();
        await mesh.SendAsync(messages => messages.To<IWallet>("anna").Send(wallet => wallet.Deposit(1)));
        _test.Clock.Advance(Minute);
        await _test.Cluster.Settle();
        Assert.Empty(_test.Calls.Received);

        await _test.RedeployAsync(Add<Original>);
        await _test.AdvanceUntilAsync(() => _test.Calls.Received.Count == 2, Minute);

        Assert.Equal(511, await Wallet.AddToState(0));
    }

    [Fact]
    public async Task Query_MemberRenamed_IsRefused()
    {
        await StoreAsync<Original>();
        await _test.RedeployAsync(Add<Renamed>);

        await AssertRefusedAsync(() => _test.Cluster.Query<IWallet, Renamed>().GetPageAsync().AsTask());
    }

    [Fact]
    public async Task Index_MemberRenamed_DoesNotIndexTheDefaultValue()
    {
        await StoreAsync<Original>();
        await _test.RedeployAsync(Add<RenamedAndIndexed>);

        var refusal = await Assert.ThrowsAsync<MeshException>(
            () => _test.Cluster.Query<IWallet, RenamedAndIndexed>().Where(sum => sum.Cents == 0).CountAsync().AsTask());

        Assert.Equal("index-not-ready", refusal.Code);
        Mentions.Any(_test.Log, "anna", "[JsonPropertyName(\"balance\")]");
    }

    [Fact]
    public Task Call_OldNameKeptByAttribute_ReadsTheValue() => AssertTotalAsync<Attributed>(501);

    [Fact]
    public Task Call_OldNameKeptAsSetter_ReadsTheValue() => AssertTotalAsync<Migrated>(501);

    [Fact]
    public async Task Call_OldMemberIsIgnored_DeletesTheValue()
    {
        await AssertTotalAsync<Ignored>(1);

        await _test.RedeployAsync(Add<Both>);
        Assert.Equal("""{"balance":0,"cents":1} {"balance":0,"cents":1}""", await Wallet.Describe());
    }

    [Fact]
    public async Task Call_OtherVersionHasOnlyAddedAMember_KeepsThatMember()
    {
        await StoreAsync<Extended>();
        await _test.RedeployAsync(Add<Original>);

        Assert.Equal((501, 501, 502), (await Wallet.AddToState(1), await Wallet.AddToEntry(1), await Wallet.AddToAllEntries(1)));
        Assert.Equal(501, Assert.Single((await _test.Cluster.Query<IWallet, Original>().GetPageAsync()).Items).Value.Balance);

        await _test.RedeployAsync(Add<Extended>);
        Assert.Equal("""{"balance":501,"last":500} {"balance":502,"last":500}""", await Wallet.Describe());
    }

    [Fact]
    public async Task Set_AfterRemove_DropsTheUnknownMembers()
    {
        await StoreAsync<Extended>();
        await _test.RedeployAsync(Add<Original>);

        await Wallet.ReplaceEntry();

        await _test.RedeployAsync(Add<Extended>);
        Assert.EndsWith("""{"balance":0,"last":0}""", await Wallet.Describe());
    }

    [Theory]
    [InlineData(typeof(Order), """{"lines":[{"sku":"tea","amount":2}]}""", "lines[].amount")]
    [InlineData(typeof(Line), """{"sku":"tea","amount":2}""", "amount")]
    [InlineData(typeof(RequiredSum), """{"balance":2}""", "balance")]
    [InlineData(typeof(Line[]), """[null,{"name":"tea","count":2}]""", "[].name")]
    [InlineData(typeof(Account), """{"balance":500,"owner":{"name":"anna"}}""", "balance")]
    [InlineData(typeof(Account), """{"funds":{"sum":{"cents":1}},"name":"anna","owner":{}}""", "name")]
    [InlineData(typeof(Account), """{"funds":{"sum":{"cents":1},"owner":{"name":"anna"}}}""", "funds.owner")]
    [InlineData(typeof(Renamed), """{"funds":{"sum":{"cents":500}}}""", "funds")]
    public void FindRename_MissingMemberCouldHoldTheValue_NamesTheStoredMember(Type type, string json, string path) =>
        Assert.Contains($"'{path}'", FindRename(json, type, ContractJson.Options));

    [Theory]
    [InlineData("""{"sku":"tea"}""")]
    [InlineData("""{"sku":"tea","count":1,"amount":2}""")]
    [InlineData("""{"sku":"tea","note":"green"}""")]
    [InlineData("""{"count":1,"amount":2}""")]
    [InlineData("""{"sku":"tea","amount":null}""")]
    public void FindRename_NoMissingMemberCouldHoldAValue_ReturnsNull(string json) =>
        Assert.Null(FindRename(json, typeof(Line), ContractJson.Options));

    [Theory]
    [InlineData(typeof(Account), """{"isBlocked":true,"owner":{"name":"anna"}}""")]
    [InlineData(typeof(Account), """{"funds":{"sum":{"cents":1}},"note":"new","owner":{}}""")]
    [InlineData(typeof(Renamed), """{"owner":{"name":"anna","age":null}}""")]
    public void FindRename_UnrelatedMembersAtOtherDepths_ReturnsNull(Type type, string json) =>
        Assert.Null(FindRename(json, type, ContractJson.Options));

    [Fact]
    public void FindRename_MemberReplacedInTwoDeployments_NeedsTheIgnoredMemberInBoth()
    {
        Assert.NotNull(FindRename("""{"balance":500}""", typeof(Renamed), ContractJson.Options));
        Assert.Null(FindRename("""{"balance":500}""", typeof(Ignored), ContractJson.Options));
        Assert.NotNull(FindRename("""{"cents":1}""", typeof(Original), ContractJson.Options));
        Assert.Null(FindRename("""{"cents":1}""", typeof(Removed), ContractJson.Options));
    }

    [Fact]
    public void FindRename_OptionsOmitNulls_CountsOnlyMembersThatAreAlwaysWritten()
    {
        var options = ContractJson.With(json => json.DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull);

        Assert.Null(FindRename("""{"count":1,"added":"green"}""", typeof(Line), options));
        Assert.NotNull(FindRename("""{"balance":500}""", typeof(Renamed), options));
    }

    [Fact]
    public void FindRename_MemberOfAViewRenamed_RefusesOnlyReadersOfTheView()
    {
        var indexes = StateIndexes.Get(typeof(StateWithView), ContractJson.Options);
        var json = """{"view":{"balance":500}}"""u8.ToArray();

        Assert.Contains("'balance'", indexes.FindRename(json, usesView: true));
        Assert.Null(indexes.FindRename(json, usesView: false));
    }

    [Fact]
    public void StateVersion_OnlyAnEntryTypeDiffers_Differs() => Assert.NotEqual(
        StateVersion.Compute(typeof(Original), entries: [typeof(Original)]).Members,
        StateVersion.Compute(typeof(Original), entries: [typeof(Extended)]).Members);

    [Fact]
    public void ExtendedEntries_BeyondTheLimit_RefusesOnlyTheOldestUntilItIsReadAgain()
    {
        var (entries, value) = (new ExtendedEntries(), new byte[CollectionChanges.MaxValueBytes]);
        for (var key = 0; key <= 64; key++)
        {
            entries.Add("years", $"{key}", value);
        }

        Assert.Same(value, entries.Get("years", "1"));
        Assert.Equal("too-many-reads", Assert.Throws<MeshException>(() => entries.Get("years", "0")).Code);
        entries.Add("years", "0", value);
        Assert.Same(value, entries.Get("years", "0"));
    }

    [Fact]
    public async Task StoredDataCheck_MemberRenamed_ListsTheStateAndTheEntry()
    {
        _directory = Directory.CreateTempSubdirectory("mesh-renamed.");
        await StoreAsync<Original>($"mesh.state.directory = {JsonSerializer.Serialize(_directory.FullName)}");
        await Wallet.Remind();
        Assert.Equal((0, ""), await CheckAsync());

        await _test.RedeployAsync(Add<Renamed>);
        var (code, text) = await CheckAsync();

        Assert.Equal(1, code);
        Assert.Collection(
            text.Split(Environment.NewLine, StringSplitOptions.RemoveEmptyEntries),
            line => Mentions.All(line, "wallet\tanna\tstate\t", "'balance'", "JsonPropertyName"),
            line => Mentions.All(line, "wallet\tanna\tentry '2027' of 'default'\t", "'balance'", "JsonPropertyName"));
    }

    [Fact]
    public async Task StoredDataCheck_MemberOnlyRemoved_CountsItAndSucceeds()
    {
        _directory = Directory.CreateTempSubdirectory("mesh-renamed.");
        await StoreAsync<Extended>($"mesh.state.directory = {JsonSerializer.Serialize(_directory.FullName)}");
        await _test.Cluster.Get<IWallet>("ben").AddToState(1);
        await _test.RedeployAsync(Add<Original>);
        using var summary = new StringWriter();

        Assert.Equal((0, ""), await CheckAsync(summary));

        Assert.Equal(
            [
                "Unknown member, not refused: 'last' in the entries of 'default' of 'wallet'. Values: 1.",
                "Unknown member, not refused: 'last' in the state of 'wallet'. Values: 2.",
            ],
            summary.ToString().Split(Environment.NewLine).Where(line => line.StartsWith("Unknown", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task StoredDataCheck_MethodRemoved_ListsItsDelayedMessage()
    {
        _directory = Directory.CreateTempSubdirectory("mesh-renamed.");
        await StoreAsync<Original>($"mesh.state.directory = {JsonSerializer.Serialize(_directory.FullName)}");
        await _test.Cluster.SendAsync(messages => messages.To<IWallet>("anna").SendAfter(Minute, wallet => wallet.Deposit(1), "bonus"));
        await _test.Cluster.Settle();
        Assert.Equal((0, ""), await CheckAsync());

        await _test.RedeployAsync(mesh => mesh.AddService<IClosedWallet, ClosedWallet>());
        var (code, text) = await CheckAsync();

        Assert.Equal(1, code);
        Mentions.All(text, "wallet\tanna\tmessage ", "no method 'deposit'");
    }

    private static void Add<TSum>(MeshBuilder mesh)
        where TSum : class, ISum, new() => mesh.AddService<IWallet, WalletService<TSum>>();

    private static string? FindRename(string json, Type type, JsonSerializerOptions options) =>
        MemberRule.FindRename(Encoding.UTF8.GetBytes(json), options.GetTypeInfo(type));

    private static async Task AssertRefusedAsync(Func<Task> call)
    {
        var refusal = await Assert.ThrowsAnyAsync<MeshException>(call);

        Assert.Equal(("state-unreadable", Outcome.Refused), (refusal.Code, refusal.Outcome));
        Assert.Matches("""'balance'.*'cents'.*\[JsonPropertyName\("balance"\)\].*\[JsonIgnore\]""", refusal.Message);
    }

    private async Task<(int Code, string Text)> CheckAsync(TextWriter? summary = null)
    {
        using var text = new StringWriter();
        var code = await _test.Cluster.Nodes.Single().Services.GetRequiredService<StoredDataCheck>().RunAsync(text, summary ?? TextWriter.Null);
        return (code, text.ToString());
    }

    private async Task StoreAsync<TSum>(string hocon = "")
        where TSum : class, ISum, new()
    {
        await _test.StartAsync(Add<TSum>, hocon: hocon);
        await Wallet.AddToState(500);
        await Wallet.AddToEntry(500);
    }

    private async Task AssertTotalAsync<TSum>(long expected)
        where TSum : class, ISum, new()
    {
        await StoreAsync<Original>();
        await _test.RedeployAsync(Add<TSum>);

        Assert.Equal((expected, expected), (await Wallet.AddToState(1), await Wallet.AddToEntry(1)));
    }

    public sealed record Order(Line[] Lines);

    public sealed record Line(string? Sku, int Count = 1);

    public sealed record Account(Money? Funds, Person? Owner);

    public sealed record Money(Renamed Sum, Money? Limit = null);

    public sealed record Person(string? Name);

    public sealed record Removed
    {
        [JsonIgnore]
        public long Balance { get; init; }
    }

    public sealed record RequiredSum
    {
        public required long Cents { get; init; }
    }

    public sealed class Original : ISum
    {
        public long Balance { get; set; }

        public long Add(long cents) => Balance += cents;
    }

    public sealed class Extended : ISum
    {
        public long Balance { get; set; }

        public long Last { get; set; }

        public long Add(long cents) => Balance += Last = cents;
    }

    public sealed class Renamed : ISum
    {
        public long Cents { get; set; }

        public long Add(long cents) => Cents += cents;
    }

    public sealed class RenamedAndIndexed : ISum
    {
        [Indexed]
        public long Cents { get; set; }

        public long Add(long cents) => Cents += cents;
    }

    public sealed class Both : ISum
    {
        public long Balance { get; set; }

        public long Cents { get; set; }

        public long Add(long cents) => Cents += cents;
    }

    public sealed class Attributed : ISum
    {
        [JsonPropertyName("balance")]
        public long Cents { get; set; }

        public long Add(long cents) => Cents += cents;
    }

    public sealed class Migrated : ISum
    {
        public long Cents { get; set; }

        [JsonInclude]
        internal long Balance { init => Cents = value; }

        public long Add(long cents) => Cents += cents;
    }

    public sealed class Ignored : ISum
    {
        public long Cents { get; set; }

        [JsonIgnore]
        public long Balance { get; init; }

        public long Add(long cents) => Cents += cents;
    }

    internal sealed record StateWithView(JsonElement View) : IStateWithView<Renamed>
    {
        public string GetViewJson() => View.GetRawText();
    }

    private sealed class ClosedWallet(IState<Original> state) : IClosedWallet
    {
        public ValueTask<long> GetBalance() => new(state.Value.Balance);
    }

    private sealed class WalletService<TSum>(IState<TSum> state, IStateMap<string, TSum> years, IReminders<IWallet> reminders, Calls calls)
        : IWallet
        where TSum : class, ISum, new()
    {
        private const string Year = "2027";

        public ValueTask<long> AddToState(long cents) => new(state.Value.Add(cents));

        public async ValueTask<long> AddToEntry(long cents) => AddAndSet(Year, await years.GetAsync(Year) ?? new(), cents);

        public async ValueTask<long> AddToAllEntries(long cents)
        {
            var total = 0L;
            await foreach (var (year, sum) in years.Entries())
            {
                years.Set(year, sum); // the unknown members must also survive a second Set
                total += AddAndSet(year, sum, cents);
            }

            return total;
        }

        public async ValueTask ReplaceEntry()
        {
            await years.GetAsync(Year);
            years.Remove(Year);
            years.Set(Year, new());
        }

        public async ValueTask<string> Describe() => $"{ToJson(state.Value)} {ToJson(await years.GetAsync(Year))}";

        public ValueTask Deposit(long cents) => calls.Record($"{state.Value.Add(cents)}");

        public ValueTask Remind()
        {
            reminders.Set("interest", Minute, wallet => wallet.Deposit(10));
            return default;
        }

        private static string ToJson(TSum? sum) => JsonSerializer.Serialize(sum, JsonSerializerOptions.Web);

        private long AddAndSet(string year, TSum sum, long cents)
        {
            var total = sum.Add(cents);
            years.Set(year, sum);
            return total;
        }
    }
}
