using System.Collections.Immutable;
using System.ComponentModel.DataAnnotations;
using System.Text;
using System.Text.Json.Serialization;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Tests.Support;
using Mesh.TypedServices;

namespace Mesh.Tests.Keys;

/// <summary>What becomes of members that a newer version has stored in the objects of some state, when this one changes it.</summary>
public sealed class UnknownMemberTests
{
    private const string Lines = """{"lines":[{"sku":"tea","count":1,"discount":30},{"sku":"cup","count":2,"discount":0}]}""";
    private const string Jobs = """{"current":{"name":"a","left":1,"for":"anna"},"next":{"name":"b","left":1,"for":"ben"},"done":[]}""";

    [Fact]
    public void UnknownMembers_ListItemsAddedRemovedOrMoved_StayWithTheirItems()
    {
        Assert.Equal(
            """{"lines":[{"sku":"tea","count":1,"discount":30},{"sku":"cup","count":2,"discount":0},{"sku":"pot","count":1}]}""",
            Change<Cart>(Lines, cart => cart with { Lines = cart.Lines.Add(new("pot", 1)) }));
        Assert.Equal(
            """{"lines":[{"sku":"cup","count":2,"discount":0}]}""",
            Change<Cart>(Lines, cart => cart with { Lines = cart.Lines.RemoveAt(0) }));
        Assert.Equal(
            """{"lines":[{"sku":"cup","count":2,"discount":0},{"sku":"tea","count":1,"discount":30}]}""",
            Change<Cart>(Lines, cart => cart with { Lines = cart.Lines.Reverse() }));
        Assert.Equal(
            """{"lines":[{"sku":"cup","count":2,"discount":0}],"later":[{"sku":"tea","count":1,"discount":30}]}""",
            Change<Cart>(Lines, cart => cart with { Lines = cart.Lines.RemoveAt(0), Later = [cart.Lines[0]] }));
    }

    [Fact]
    public void ALineThatMayBeAnotherOneIsNotStored()
    {
        Refuses<Cart>(Lines, cart => cart with { Lines = cart.Lines.SetItem(0, new("tea", 2)) });
        Refuses<Cart>(Lines, cart => cart with { Lines = cart.Lines.RemoveAt(0).Add(new("pot", 1)) });
        Refuses<Cart>(Lines, cart => cart with { Lines = cart.Lines.RemoveAt(0), Later = [new("tea", 2)] });
        Refuses<Cart>(
            """{"lines":[{"sku":"tea","count":1},{"sku":"tea","count":1,"discount":30}]}""", cart => cart with { Lines = cart.Lines.RemoveAt(0) });
    }

    [Fact]
    public void EqualOnesKeepTheirOrder() => Assert.Equal(
        """{"lines":[{"sku":"tea","count":1},{"sku":"tea","count":1,"discount":30},{"sku":"tea","count":1}]}""",
        Change<Cart>(
            """{"lines":[{"sku":"tea","count":1},{"sku":"tea","count":1,"discount":30}]}""", cart => cart with { Lines = cart.Lines.Add(new("tea", 1)) }));

    [Fact]
    public void AnIdTellsLinesApart()
    {
        const string stored = """{"byId":[{"id":1,"count":1,"x":"a"},{"id":2,"count":1,"x":"b"}],"byKey":[{"sku":"tea","count":1,"x":"c"}]}""";

        Assert.Equal(
            """{"byId":[{"id":3,"count":1},{"id":2,"count":5,"x":"b"}],"byKey":[{"sku":"tea","count":7,"x":"c"}]}""",
            Change<Identified>(stored, state => new()
            {
                ById = [new(3, 1), new(2, 5)],
                ByKey = [new() { Sku = "tea", Count = 7 }],
            }));
    }

    [Fact]
    public void AnIdCountsMoreThanTheKeyOfADictionary() => Assert.Equal(
        """{"seats":{"a":{"id":2,"count":1},"b":{"id":1,"count":1,"x":"nuts"}}}""",
        Change<Flight>(
            """{"seats":{"a":{"id":1,"count":1,"x":"nuts"},"b":{"id":2,"count":1}}}""",
            flight => new() { Seats = new() { ["a"] = flight.Seats["b"], ["b"] = flight.Seats["a"] } }));

    [Fact]
    public void AnIdThatIsWrittenAnotherWayIsTheSame() => Assert.Equal(
        """{"seats":{"a":{"id":1,"count":1,"x":"nuts"},"b":{"id":2,"count":1}}}""",
        Change<Flight>(
            """{"seats":{"a":{"id":"1","count":1,"x":"nuts"}}}""", flight => new() { Seats = new(flight.Seats) { ["b"] = new(2, 1) } }));

    [Fact]
    public void TheKeysOfADictionaryDoSoToo()
    {
        const string stored = """{"stock":{"tea":{"cents":1,"x":"a"},"Tea":{"cents":1,"x":"b"},"cup":{"cents":1,"x":"c"}}}""";

        Assert.Equal(
            """{"stock":{"Tea":{"cents":5,"x":"b"},"pot":{"cents":1},"tea":{"cents":1,"x":"a"}}}""",
            Change<Shop>(stored, _ => new()
            {
                Stock = new Dictionary<string, Price> { ["Tea"] = new(5), ["pot"] = new(1), ["tea"] = new(1) },
            }));
    }

    [Fact]
    public void AnObjectMayChangeInItsPlace()
    {
        Assert.Equal(
            """{"current":{"name":"a","left":0,"for":"anna"},"next":{"name":"b","left":1,"for":"ben"},"done":[]}""",
            Change<Workload>(Jobs, queue => queue with { Current = queue.Current! with { Left = 0 } }));
        Assert.Equal(
            """{"current":{"name":"a","left":1,"for":"anna"},"next":null,"done":[]}""",
            Change<Workload>(Jobs, queue => queue with { Next = null }));
    }

    [Fact]
    public void Object_MovedToAnotherProperty_KeepsItsUnknownMembers()
    {
        Assert.Equal(
            """{"current":{"name":"b","left":1,"for":"ben"},"next":{"name":"a","left":1,"for":"anna"},"done":[]}""",
            Change<Workload>(Jobs, queue => queue with { Current = queue.Next, Next = queue.Current }));
        Assert.Equal(
            """{"current":{"name":"b","left":1,"for":"ben"},"next":null,"done":[{"name":"a","left":1,"for":"anna"}]}""",
            Change<Workload>(Jobs, queue => new() { Current = queue.Next, Done = [queue.Current!] }));
    }

    [Fact]
    public void WhereItMayHaveMovedAndChangedNothingIsStored()
    {
        Refuses<Workload>(Jobs, queue => new() { Current = queue.Next! with { Left = 0 }, Done = [queue.Current!] });
        Refuses<Workload>(Jobs, queue => queue with { Current = new("c", 1), Done = [queue.Current! with { Left = 0 }] });
        Refuses<Workload>(Jobs, queue => queue with { Current = queue.Next, Next = null });
    }

    [Fact]
    public void ADerivedTypeThatThisVersionDoesNotHaveComesBack() => Assert.Equal(
        """{"animals":[{"$type":"bird","name":"b","wings":2},{"$type":"cat","lives":9,"name":"c"},{"name":"d"}]}""",
        Change<Zoo>(
            """{"animals":[{"$type":"bird","name":"b","wings":2},{"$type":"cat","name":"c","lives":9}]}""",
            zoo => zoo with { Animals = zoo.Animals.Add(new() { Name = "d" }) }));

    [Fact]
    public void WhatATypeKeepsItselfIsLeftToIt() => Assert.Equal(
        """{"lines":[{"count":2,"discount":30}],"note":"x"}""",
        Change<Open>("""{"lines":[{"count":1,"discount":30}],"note":"x"}""", state =>
        {
            state.Lines[0].Count = 2;
            return state;
        }));

    [Fact]
    public void WithoutNodesThatNeedThemOnlyWhatIsUnclearGoes() => Assert.Equal(
        """{"lines":[{"sku":"tea","count":2},{"sku":"cup","count":2,"discount":0}],"coupon":"x"}""",
        Change<Cart>(
            """{"lines":[{"sku":"tea","count":1,"discount":30},{"sku":"cup","count":2,"discount":0}],"coupon":"x"}""",
            cart => cart with { Lines = cart.Lines.SetItem(0, new("tea", 2)) },
            hasNewerNodes: false));

    [Fact]
    public void ANewerVersionHasOtherMembersAndWasNotBuiltBefore()
    {
        var (line, numbered) = (StateVersion.Compute(typeof(Line)), StateVersion.Compute(typeof(Numbered)));

        Assert.Equal(line, StateVersion.Parse($"{line}"));
        Assert.Equal(line, StateVersion.Compute(typeof(Line)));
        Assert.Null(StateVersion.Parse("soon"));
        Assert.True(numbered.MayFollow(line));
        Assert.False((numbered with { Built = line.Built - 1 }).MayFollow(line));
        Assert.False((line with { Built = line.Built + 1 }).MayFollow(line));
    }

    [Fact]
    public void TheRefusalSaysWhatItIsAbout()
    {
        var fault = Refuses<Cart>(Lines, cart => cart with { Lines = cart.Lines.SetItem(0, new("tea", 2)) });

        Mentions.All(fault.Message, "newer version", "discount in lines[0]", "this change could lose");
        Assert.InRange(fault.Message.Length, 1, 400);
        Assert.Equal((Outcome.Rejected, Reason.StoreUnavailable), (fault.Answer.Outcome, fault.Answer.Reason));
    }

    [Fact]
    public void WhatThisVersionHasWrittenIsKnown()
    {
        var json = ContractJson.Options.GetTypeInfo<Cart>();

        Assert.False(MemberRule.Check("""{"Lines":[{"sku":"tea","count":1}],"later":null}"""u8.ToArray(), json));
        Assert.True(MemberRule.Check("""{"lines":[{"sku":"tea","count":1,"x":1}]}"""u8.ToArray(), json));
    }

    private static IncompatibleStateException Refuses<T>(string stored, Func<T, T> change)
        where T : class, new() => Assert.Throws<IncompatibleStateException>(() => Change(stored, change));

    private static string? Change<T>(string stored, Func<T, T> change, bool hasNewerNodes = true)
        where T : class, new()
    {
        var key = new ClaimedKey(1, StoredState.None with { Version = 1, State = Encoding.UTF8.GetBytes(stored) });
        var loaded = LoadedState<T>.Parse(new DurableKey("cart", "a"), key, default, () => hasNewerNodes);
        var changes = loaded.BeginChanges(null, null!);
        var request = changes.Begin(isReadOnly: false);
        var state = (IState<T>)request;
        state.Value = change(state.Value);
        request.Accept();
        return loaded.CreateCommit(changes, null).State is { } json ? Encoding.UTF8.GetString(json) : null;
    }

    public sealed record Line(string Sku, int Count);

    public sealed record Cart
    {
        public ImmutableList<Line> Lines { get; init; } = [];

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public ImmutableList<Line>? Later { get; init; }
    }

    public sealed record Numbered(int Id, int Count);

    public sealed record Named
    {
        [Key]
        public string Sku { get; init; } = "";

        public int Count { get; init; }
    }

    public sealed record Identified
    {
        public Numbered[] ById { get; init; } = [];

        public List<Named> ByKey { get; init; } = [];
    }

    public sealed record Flight
    {
        public Dictionary<string, Numbered> Seats { get; init; } = [];
    }

    public sealed record Price(int Cents);

    public sealed record Shop
    {
        public Dictionary<string, Price> Stock { get; init; } = [];
    }

    public sealed record Job(string Name, int Left);

    public sealed record Workload
    {
        public Job? Current { get; init; }

        public Job? Next { get; init; }

        public ImmutableList<Job> Done { get; init; } = [];
    }

    [JsonPolymorphic(IgnoreUnrecognizedTypeDiscriminators = true)]
    [JsonDerivedType(typeof(Cat), "cat")]
    public record Animal
    {
        public string Name { get; init; } = "";
    }

    public sealed record Cat : Animal
    {
        public int Lives { get; init; }
    }

    public sealed record Zoo
    {
        public ImmutableList<Animal> Animals { get; init; } = [];
    }

    public sealed class OpenLine
    {
        public int Count { get; set; }

        [JsonExtensionData]
        public Dictionary<string, object?>? Others { get; set; }
    }

    public sealed class Open
    {
        public List<OpenLine> Lines { get; set; } = [];
    }
}
