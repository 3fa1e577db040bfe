using System.Collections.Frozen;
using System.Text;
using System.Text.Json;
using Mesh.Administration;
using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Membership;
using Mesh.Routing;
using Mesh.Tests.Routing;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Mesh.Tests.Administration;

/// <summary>What <c>mesh call</c> makes of answers that a test gives, and what the audit has of them.</summary>
public sealed class CallAnswerTests : IAsyncLifetime, IDisposable
{
    private readonly RoutingRig _rig = new();
    private readonly FakeNodeAnswers _nodes = new FakeNodeAnswers().AddOld("node1");
    private readonly TemporaryFile _audit = new("");
    private InspectionNode _node = null!;

    public async Task InitializeAsync()
    {
        var member = Members.Of("node1") with { Services = ["s"], Roles = [NodeRoles.TypedPrefix + "s"] };
        var state = new FakeMeshState
        {
            View = MeshView.Empty with
            {
                Services = new[] { "s" }.ToFrozenDictionary(name => name, name => new ServiceView(name, _rig.Routes.Ring, 1, [member])),
            },
            OnExplain = (service, key) => new RouteExplanation(
                service, key, 0, 0, 1, "consistent-hash", "preferred", "node1", "node1", "the owner is healthy", null, []),
        };
        _node = await InspectionNode.StartAsync(services => services
            .Replace(ServiceDescriptor.Singleton(TestOptions.Of($"mesh.audit.file = \"{_audit.Path.EscapeForHocon()}\"")))
            .AddSingleton<IMeshState>(state)
            .AddSingleton<INodeQueryClient>(_nodes)
            .AddSingleton(new MeshClient(_rig.Router)));
    }

    public async Task DisposeAsync() => await _node.DisposeAsync();

    public void Dispose() => _audit.Dispose();

    [Fact]
    public async Task TheAuditHasTheCodeOfAnErrorAndNotItsText()
    {
        var run = await CallAsync("{}", AttemptReply.Thrown(MeshException.Refused("no-account", "Anna Smith has no account.")));

        Assert.Equal(new(1, "", "pbm: no-account: Anna Smith has no account.\n"), run);
        Assert.Equal("no-account", Failure());
    }

    [Theory]
    [InlineData("""{"Smith":1}""", "show", "no argument \"Smith\"", "takes name.")]
    [InlineData("""{"name":1,"Name":2}""", "\"Name\"", "twice")]
    [InlineData("Smith", "not valid JSON", "line 1, column 1", "'S'", "quotes")]
    public async Task Audit_BadArguments_HasTheCodeWithoutTheDetails(string arguments, params string[] error)
    {
        _nodes.Add("node1", NodeQueryKinds.Methods, _ => new MethodsAnswer([new(["show"], ["name"], IsReadOnly: true, IsStream: false)]));

        (await CallAsync(arguments, AttemptReply.Replied(default))).AssertFailed(1, error);
        Assert.Equal("bad-arguments", Failure());
    }

    [Theory]
    [InlineData(false, "different version")]
    [InlineData(true, "no answer within 2 s")]
    public async Task APartOfAStreamIsNotTakenForAllOfIt(bool isSilent, string why)
    {
        if (isSilent)
        {
            _nodes.AddSilent("node1", NodeQueryKinds.Methods);
        }

        const string Part = """{"items":[1,2],"next":"0123456789abcdef0123456789abcdef"}""";
        var run = await CallAsync("{}", AttemptReply.Replied(Encoding.UTF8.GetBytes(Part)));

        Assert.Equal($"{Part}\n", run.Output);
        (run with { Output = "" }).AssertFailed(1, "show", "only its first part", "node1", why);
    }

    [Theory]
    [InlineData("""{"items":[1,2]}""")]
    [InlineData("""{"items":[1,2],"next":"page 2"}""")]
    [InlineData("null")]
    public async Task Call_UnknownMethodReturnsNoStreamPage_PrintsTheResult(string result) =>
        Assert.Equal(new(0, $"{result}\n", ""), await CallAsync("{}", AttemptReply.Replied(Encoding.UTF8.GetBytes(result))));

    private async Task<ClientRun> CallAsync(string arguments, AttemptReply answer)
    {
        var run = ClientRun.Of([_node.Address, "mesh", "call", "s", "anna", "show", arguments]);
        await Eventually.Async(
            () =>
            {
                foreach (var peer in _rig.Peers.Where(peer => peer.Sent.Length > 0))
                {
                    _rig.Reply(peer, answer); // dropped before the request is in flight
                }

                return run.IsCompleted;
            },
            () => "the command still runs",
            Patience);
        return await run;
    }

    /// <summary>What the audit says of the failure; nothing else there names anybody.</summary>
    private string? Failure()
    {
        var lines = File.ReadAllLines(_audit.Path);
        Assert.DoesNotContain(lines, line => line.Contains("Smith", StringComparison.Ordinal));
        return JsonElement.Parse(lines[^1]).GetProperty("detail").GetString();
    }
}
