using System.Text;
using System.Text.Json.Serialization;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Tests.Support;

namespace Mesh.Tests.Keys;

/// <summary>Stored state that does not fit its type in this build: another version of the service has written it.</summary>
public sealed class UnreadableStateTests
{
    private const string Stored = """{"name":"x","status":"Paused","steps":[{"took":1},{"took":"long"}]}""";

    [Theory]
    [InlineData("""{"status":"Paused"}""", "status is \"Paused\", but must be Ready or Running.")]
    [InlineData("""{"steps":[{"took":1},{"took":"long"}]}""", "steps[1].took is \"long\", but must be a value of type Int32.")]
    [InlineData("""{"steps":{"a":1}}""", "steps is {\"a\":1}, but must be a value of type Step[].")]
    [InlineData("""{"times":{"a b":true}}""", "times['a b'] is true, but must be a value of type Double?.")]
    [InlineData("""[1]""", "the value is [1], but must be a value of type Job.")]
    [InlineData("""null""", "JsonException: The stored state is null.")]
    [InlineData("""{"owner":{}}""", "owner: ")]
    public void Read_IncompatibleState_ThrowsAndNamesTheMismatch(string stored, string fault)
    {
        var error = Assert.Throws<IncompatibleStateException>(() => Begin(Load(stored)).Request.Value);

        Assert.StartsWith($"Cannot read the stored state as Job: {fault}", error.Message, StringComparison.Ordinal);
        Assert.EndsWith("\"pbm state drop job a\".", error.Message, StringComparison.Ordinal);
        Assert.InRange(error.Message.Length, 1, 400); // callers get no more
    }

    [Fact]
    public void UnreadableState_IsKeptUntilAMethodAssignsOrClearsIt()
    {
        Assert.Equal(Stored, After(_ => { }));
        Assert.Equal(Stored, After(state => Assert.Throws<IncompatibleStateException>(() => state.Value)));
        Assert.Equal("""{"status":"Running"}""", After(state => state.Value = new() { Status = Status.Running }));
        Assert.Null(After(state => state.Clear()));
    }

    [Fact]
    public async Task CallersGetARefusalAndCanClearTheKey()
    {
        await using var rig = await DurableRig.StartAsync();
        await rig.Activate<Total>().Ask("add");
        var owner = rig.Activate<Listed>();

        Mentions.All(await owner.Ask("count"), "Refused Unprocessable state-unreadable:", "Listed", "text is \"\"");
        Assert.StartsWith("Refused Unprocessable state-unreadable: ", await owner.Ask("add", id: "node1 1", again: true));
        Assert.Equal("2", await rig.Activate<Total>().Ask("add", id: "node1 1", again: true)); // the refusal is not the answer for ever

        owner = rig.Activate<Listed>();
        Assert.Equal("", await owner.Ask("clear"));
        Assert.Equal("1", await owner.Ask("add"));
    }

    private static string? After(Action<IState<Job>> change)
    {
        var loaded = Load(Stored);
        var (changes, request) = Begin(loaded);
        change(request);
        ((RequestState)request).Accept();
        return loaded.CreateCommit(changes, null).State is { } json ? Encoding.UTF8.GetString(json) : null;
    }

    private static (KeyChanges<Job> Changes, IState<Job> Request) Begin(LoadedState<Job> loaded)
    {
        var changes = loaded.BeginChanges(null, null!);
        return (changes, (IState<Job>)changes.Begin(isReadOnly: false));
    }

    private static LoadedState<Job> Load(string json) => LoadedState<Job>.Parse(
        new DurableKey("job", "a"), new ClaimedKey(1, StoredState.None with { Version = 1, State = Encoding.UTF8.GetBytes(json) }), default, () => true);

    public enum Status
    {
        Ready,
        Running,
    }

    public sealed record Step(int Took);

    public sealed record Owner
    {
        public required string Name { get; init; }
    }

    public sealed record Job
    {
        public Status Status { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public Step[]? Steps { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public Dictionary<string, double?>? Times { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public Owner? Owner { get; init; }
    }

    /// <summary>Its text is a list, which <see cref="Total"/> has as one string.</summary>
    public sealed class Listed : ICounted
    {
        public int Count { get; set; }

        public string[] Text { get; set; } = [];
    }
}
