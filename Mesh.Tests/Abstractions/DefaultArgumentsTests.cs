using System.Text;
using Mesh.Background;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Tests.Support;
using Mesh.TypedServices;

namespace Mesh.Tests.Abstractions;

/// <summary>The list of the arguments that have the caller's defaults.</summary>
[Fast]
public sealed class DefaultArgumentsTests
{
    private const string Plain = """{"path":"a","dryRun":false}""";
    private const string Listed = """{"path":"a","dryRun":false,"$defaults":["dryRun"]}""";

    private static readonly ContractMethod Old = ServiceContract.Of(typeof(IOldFiles)).Contract!.Find("purge")!;
    private static readonly ContractMethod New = ServiceContract.Of(typeof(IFiles)).Contract!.Find("purge")!;

    [MeshService("files")]
    [MeshMessagePack]
    public interface IOldFiles
    {
        Task Purge(string path);
    }

    [MeshService("files")]
    [MeshMessagePack]
    public interface IFiles
    {
        Task Purge(string path, bool dryRun = false, string? mode = "fast", DayOfWeek day = DayOfWeek.Friday, Guid id = default, string? note = null);
    }

    [Theory]
    [InlineData(0, "b", null)]
    [InlineData(1, true, "dryRun")]
    [InlineData(2, null, "mode")]
    [InlineData(3, DayOfWeek.Sunday, "day")]
    [InlineData(5, "", "note")]
    public void Read_ByAnOldVersion_LosesOnlyAnArgumentThatDiffersFromItsDefault(int position, object? value, string? expected)
    {
        object?[] arguments = ["a", false, new string("fast".AsSpan()), DayOfWeek.Friday, Guid.Empty, null];
        arguments[position] = value;
        var json = New.Arguments.Write(default, arguments);

        Assert.NotNull(ArgumentReader.Read(Old, json, out _, out _, out var lostInJson));
        Assert.NotNull(ArgumentReader.ReadFormatted(Old, FormattedScratch.Write(New, default, arguments), out _, out var lostInFormat));
        Assert.Equal(arguments, ArgumentReader.Read(New, json, out _, out var isExactMatch, out _));
        Assert.Equal((expected, expected, true), (lostInJson, lostInFormat, isExactMatch));
    }

    [Theory]
    [InlineData(Plain, "dryRun")]
    [InlineData("""{"path":"a","dryRun":null,"$trace":"1"}""", null)]
    [InlineData("""{ "$defaults": ["DRYRUN", null], "path":"a", "dryRun": false }""", null)]
    [InlineData("""{"path":"a","dryRun":false,"$defaults":7}""", "dryRun")]
    [InlineData("""{"path":"a","dryRun":[{"b":1,"$defaults":["dryRun"]}]}""", "dryRun")]
    public void Read_JsonOfAnotherSender_LosesWhatIsNeitherListedNorNull(string json, string? expected)
    {
        Assert.NotNull(ArgumentReader.Read(Old, Encoding.UTF8.GetBytes(json), out _, out _, out var lost));
        Assert.Equal(expected, lost);
    }

    [Theory]
    [InlineData("""{"a":[{"b":1,"$defaults":["b"]}]}""")]
    [InlineData("""{"a":{"b":1,"$defaults":["b"]}}""")]
    [InlineData("""{"a":1,"b":["c"]}""")]
    public void Remove_ListInsideAnArgument_ChangesNothing(string json) =>
        Assert.Equal(json, Encoding.UTF8.GetString(DefaultArguments.Remove(Encoding.UTF8.GetBytes(json))));

    [Fact]
    public void RemoveFromCall_FormattedCall_LeavesOnlyTheArguments()
    {
        var head = TypedCall.ToHead("purge", New.Format!);
        var call = FormattedScratch.Write(New, head, ["a", false, "fast", DayOfWeek.Friday, Guid.Empty, null]);

        Assert.Equal(call.AsSpan().IndexOf(DefaultArguments.Name) - sizeof(uint), DefaultArguments.RemoveFromCall(call).Length);
    }

    [Fact]
    public void Hashes_CallWithTheList_EqualThoseOfEarlierReleases()
    {
        Assert.Equal(Hash(Plain), Hash(Listed));

        static (string NestedCall, ReplyKey Reply, string Job, string Schedule) Hash(string json)
        {
            var arguments = Encoding.UTF8.GetBytes(json);
            var payload = TypedCall.ToPayload("purge", arguments);
            return (
                new CallingRequest("caller", "a", mayHaveRun: false, "id", run: 1).NextId("files", "a", payload),
                ReplyKey.Create(new("files", "a"), ParsedRequestId.Parse("id"), payload, isChange: true),
                JobKeys.FromMessageId("id")("files", new("purge", arguments), context: null),
                new ScheduleDefinition { Arguments = json }.WithHash().Hash);
        }
    }
}
