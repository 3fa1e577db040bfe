using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Mesh.TestKit.Tests.Background;
using Mesh.Tests.Support;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests;

/// <summary>A stored set or dictionary keeps its comparer, or is refused.</summary>
public sealed class ComparerTests(ITestOutputHelper output) : ClusterTest(output)
{
    private static readonly StringComparer AnyCase = StringComparer.OrdinalIgnoreCase;

    [MeshService("vouchers")]
    public interface IVouchers
    {
        Task<int> Redeem(string code);

        Task RedeemLater(string code);

        Task<Dictionary<string, int>> Echo(Dictionary<string, int> counts);
    }

    [Fact]
    public async Task Start_NewStateOrEntryHasAComparer_FailsAndNamesTheMember()
    {
        var state = await Assert.ThrowsAsync<MeshConfigurationException>(() => StartAsync(mesh => mesh.AddService<IVouchers, Vouchers<Initialized>>()));

        Mentions.All(state.Message, "Initialized.Codes has the comparer", "normalize the keys", "init accessor");
        Mentions.All(Assert.Throws<ArgumentException>(() => new FakeState<Initialized>()).Message, "Initialized.Codes");
        Mentions.All(Assert.Throws<ArgumentException>(() => new FakeStateMap<int, Initialized>()).Message, "Initialized.Codes");
    }

    [Fact]
    public Task Call_AssignsAComparerToImmutableState_FailsAndStoresNothing() => AssertRefusedAsync<Vouchers<Assigned>>("Assigned.Codes");

    [Fact]
    public Task Call_AssignsAComparerToMutableState_FailsAndStoresNothing() => AssertRefusedAsync<Vouchers<Mutable>>("Mutable.Codes");

    [Fact]
    public Task Call_SetsAnEntryWithAComparer_FailsAndStoresNothing() => AssertRefusedAsync<EntryVouchers>("HashSet<String>");

    [Fact]
    public async Task Message_AssignsAComparer_FailsAndStoresNothing()
    {
        await using var cluster = await StartAsync(mesh => mesh.AddService<IVouchers, Vouchers<Assigned>>());
        var vouchers = cluster.Get<IVouchers>("anna");

        await vouchers.RedeemLater("lossy");
        await WaitUntilAsync(() => IsLogged("Assigned.Codes has the comparer"));

        Assert.Equal(1, await vouchers.Redeem("other"));
    }

    [Fact]
    public async Task Call_AccessorAppliesTheComparer_KeepsItAfterTheKeyIsLoadedAgain()
    {
        await using var cluster = await StartAsync(mesh => mesh.AddService<IVouchers, Vouchers<Restored>>());
        var vouchers = cluster.Get<IVouchers>("anna");
        await vouchers.Redeem("SAVE10");

        await cluster.AdvanceAsync(TimeSpan.FromMinutes(5));

        Assert.Equal(1, await vouchers.Redeem("save10"));
    }

    [Fact]
    public async Task Call_ArgumentAndResultHaveComparers_ArriveWithTheDefault()
    {
        await using var cluster = await StartAsync(mesh => mesh.AddService<IVouchers, Vouchers<Assigned>>());

        var echoed = await cluster.Get<IVouchers>("anna").Echo(new(AnyCase) { ["A"] = 1 });

        Assert.Equal((true, false), (echoed.ContainsKey("A"), echoed.ContainsKey("a")));
    }

    [Fact]
    public void Set_ComparerWouldChange_IsRefused()
    {
        var counts = new Dictionary<string, int>(AnyCase) { ["a"] = 1 };

        AssertRefused(counts);
        AssertRefused(counts.ToImmutableDictionary(AnyCase));
        AssertRefused(counts.ToImmutableSortedDictionary(AnyCase));
        AssertRefused(new ConcurrentDictionary<string, int>(counts, AnyCase));
        AssertRefused(new SortedList<string, int>(counts, AnyCase));
        AssertRefused(new SortedSet<string>(StringComparer.Ordinal));
        AssertRefused(ImmutableSortedSet.Create(Comparer<int>.Create((x, y) => y.CompareTo(x)), 10, 90));
        AssertRefused<IReadOnlyDictionary<string, int>>(counts.ToFrozenDictionary(AnyCase));
        AssertRefused<IReadOnlyDictionary<string, int>>(counts.AsReadOnly());
        AssertRefused<ISet<string>>(new HashSet<string>(AnyCase));
        AssertRefused<ICollection<string>>(new HashSet<string>(AnyCase));
        AssertRefused<IReadOnlyCollection<string>>(new HashSet<string>(AnyCase));
        AssertRefused<IEnumerable<string>>(ImmutableHashSet.Create<string>(AnyCase));
        AssertRefused(new List<Dictionary<string, int>> { new(), counts });
        AssertRefused(ImmutableDictionary<int, ImmutableArray<Dictionary<string, int>>>.Empty.Add(1, [counts]));
        AssertRefused<Shape>(new Group([new Group([]), new Tagged(counts)]));
        AssertRefused(new Populated { Codes = [] });
    }

    [Fact]
    public void Set_SortedCollectionWouldLoadUnsorted_IsRefused()
    {
        AssertRefused<IDictionary<int, string>>(new SortedDictionary<int, string>());
        AssertRefused<IDictionary<string, int>>(new SortedList<string, int>(StringComparer.Ordinal));
        AssertRefused<IImmutableDictionary<int, string>>(ImmutableSortedDictionary<int, string>.Empty);
        AssertRefused<ISet<int>>(new SortedSet<int>());
        AssertRefused<ICollection<int>>(new SortedSet<int>());
        AssertRefused<IImmutableSet<int>>(ImmutableSortedSet<int>.Empty);
        Mentions.All(Assert.Throws<ArgumentException>(() => new FakeState<Auction>()).Message, "Auction.Bids is sorted", "the sorted class");
    }

    [Fact]
    public void Set_InterfaceKeepsTheOrder_IsAccepted()
    {
        var bids = new SortedDictionary<int, string> { [50] = "anna", [10] = "bob" };

        Assert.Equal([10, 50], RoundTrip<IReadOnlyDictionary<int, string>>(bids).Keys);
        Assert.Equal([10, 50], RoundTrip<IReadOnlyDictionary<int, string>>(bids.AsReadOnly()).Keys);
        Assert.Equal([10, 50], RoundTrip<IReadOnlyCollection<int>>(new SortedSet<int> { 50, 10 }));
        Assert.Equal([50, 10], RoundTrip<IReadOnlyCollection<int>>([50, 10]));
        Assert.Equal([10, 50], RoundTrip(bids.Keys.Where(bid => bid > 0)));
        Assert.IsType<SortedDictionary<int, string>>(RoundTrip(new PopulatedAuction { Bids = { [50] = "anna" } }).Bids);
    }

    [Fact]
    public void Set_ComparerSurvivesOrHasNoEffect_IsAccepted()
    {
        Assert.Contains("a", RoundTrip(new Populated { Codes = { "A" } }).Codes);
        Assert.Contains("a", RoundTrip(new AnyCaseSet { "A" }));
        Assert.Equal(["a"], RoundTrip(new HashSet<string>(StringComparer.Ordinal) { "a" }));
        Assert.Equal([10, 90], RoundTrip(new SortedSet<int> { 90, 10 }));
        Assert.Equal([90, 10], RoundTrip<IReadOnlyList<int>>(ImmutableSortedSet.Create(Comparer<int>.Create((x, y) => y.CompareTo(x)), 10, 90)));
        Assert.Single(RoundTrip<IReadOnlyDictionary<string, int>>(new SortedDictionary<string, int>(StringComparer.Ordinal) { ["a"] = 1 }));
        Assert.Contains("a", (ISet<string>)RoundTrip(new Computed(["A"])).Lookup);
        Assert.Single(RoundTrip(new Tree { ["a"] = new() { ["b"] = [] } })["a"]);
    }

    [Fact]
    public void FakeState_GetsAComparer_Throws() => Mentions.All(
        Assert.Throws<ArgumentException>(() => new FakeState<Assigned>().Value = new() { Codes = ImmutableHashSet.Create<string>(AnyCase) }).Message, "Assigned.Codes");

    [Fact]
    public void Set_AfterAnAcceptedValue_StillRefusesAnotherComparer()
    {
        var map = new FakeStateMap<int, HashSet<string>>();
        map.Set(1, ["a"]);

        Assert.Throws<MeshException>(() => map.Set(2, new(AnyCase)));
    }

    private static T RoundTrip<T>(T value)
        where T : notnull
    {
        var map = new FakeStateMap<int, T>();
        map.Set(1, value);
        return map.Items[0].Value;
    }

    private static void AssertRefused<T>(T value)
        where T : notnull => Mentions.All(Assert.Throws<MeshException>(() => RoundTrip(value)).Message, "JSON does not store comparers");

    private async Task AssertRefusedAsync<TService>(string place)
        where TService : class, IVouchers
    {
        await using var cluster = await StartAsync(mesh => mesh.AddService<IVouchers, TService>());
        var vouchers = cluster.Get<IVouchers>("anna");

        var exception = await Assert.ThrowsAnyAsync<MeshException>(() => vouchers.Redeem("lossy"));

        Assert.Equal(Outcome.HandlerFailed, exception.Outcome);
        Mentions.All(exception.Message, $"{place} has the comparer");
        Assert.Equal(1, await vouchers.Redeem("other"));
    }

    private static StringComparer ChooseComparer(string code) => code == "lossy" ? AnyCase : StringComparer.Ordinal;

    private interface ICodes<out TSelf>
    {
        int Count { get; }

        TSelf Add(string code);
    }

    private sealed record Initialized : ICodes<Initialized>
    {
        public ImmutableHashSet<string> Codes { get; init; } = ImmutableHashSet.Create<string>(AnyCase);

        public int Count => Codes.Count;

        public Initialized Add(string code) => new() { Codes = Codes.Add(code) };
    }

    private sealed record Restored : ICodes<Restored>
    {
        public ImmutableHashSet<string> Codes { get; init => field = value.WithComparer(AnyCase); } = ImmutableHashSet.Create<string>(AnyCase);

        public int Count => Codes.Count;

        public Restored Add(string code) => new() { Codes = Codes.Add(code) };
    }

    private sealed record Assigned : ICodes<Assigned>
    {
        public ImmutableHashSet<string> Codes { get; init; } = [];

        public int Count => Codes.Count;

        public Assigned Add(string code) => new() { Codes = Codes.WithComparer(ChooseComparer(code)).Add(code) };
    }

    private sealed class Mutable : ICodes<Mutable>
    {
        public HashSet<string> Codes { get; set; } = [];

        public int Count => Codes.Count;

        public Mutable Add(string code) => new() { Codes = new(Codes, ChooseComparer(code)) { code } };
    }

    private sealed class Populated
    {
        [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
        public HashSet<string> Codes { get; set; } = new(AnyCase);
    }

    private sealed class Auction
    {
        public IDictionary<int, string> Bids { get; set; } = new SortedDictionary<int, string>();
    }

    private sealed class PopulatedAuction
    {
        [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
        public IDictionary<int, string> Bids { get; } = new SortedDictionary<int, string>();
    }

    private sealed class AnyCaseSet() : HashSet<string>(AnyCase);

    private sealed class Tree : Dictionary<string, Tree>;

    private sealed record Computed(ImmutableList<string> Codes)
    {
        public HashSet<string> Lookup => new(Codes, AnyCase);
    }

    [JsonDerivedType(typeof(Group), "group")]
    [JsonDerivedType(typeof(Tagged), "tagged")]
    private abstract record Shape;

    private sealed record Group(ImmutableList<Shape> Shapes) : Shape;

    private sealed record Tagged(Dictionary<string, int> Tags) : Shape;

    private sealed class Vouchers<T>(IState<T> state, IMessages messages) : IVouchers
        where T : class, ICodes<T>, new()
    {
        public Task<int> Redeem(string code) => Task.FromResult((state.Value = state.Value.Add(code)).Count);

        public Task RedeemLater(string code)
        {
            messages.To<IVouchers>("anna").Send(vouchers => vouchers.Redeem(code));
            return Task.CompletedTask;
        }

        public Task<Dictionary<string, int>> Echo(Dictionary<string, int> counts) => Task.FromResult(new Dictionary<string, int>(counts, AnyCase));
    }

    private sealed class EntryVouchers(IStateMap<string, HashSet<string>> codes) : IVouchers
    {
        public async Task<int> Redeem(string code)
        {
            codes.Set(code, new(ChooseComparer(code)) { code });
            return (int)await codes.CountAsync();
        }

        public Task RedeemLater(string code) => throw new NotSupportedException();

        public Task<Dictionary<string, int>> Echo(Dictionary<string, int> counts) => throw new NotSupportedException();
    }
}
