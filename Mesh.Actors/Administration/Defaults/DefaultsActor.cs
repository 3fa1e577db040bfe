using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>Raises an alarm while other nodes have different defaults. <c>/user/mesh/defaults</c>.</summary>
/// <remarks>
/// A node's defaults do not change while it runs, so each member is asked until it has answered once. The first query waits for
/// <see cref="Tolerance"/>, because nodes differ during the deployment that raises the level.
/// </remarks>
internal sealed class DefaultsActor : ReceiveActor, IWithTimers
{
    public const string AlarmKind = "different-defaults";

    public static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMinutes(1);

    private readonly NodeContext _node;
    private readonly NodeDefaults _own;
    private readonly INodeQueryClient _queries;
    private readonly Action<ImmutableArray<Alarm>> _publish;

    /// <summary>The other members, each with its difference. The value is null if there is none, or if the member has not answered.</summary>
    private readonly Dictionary<NodeIdentity, string?> _differences = [];

    public DefaultsActor(NodeContext node, NodeDefaults own, INodeQueryClient queries, Action<ImmutableArray<Alarm>> publish)
    {
        (_node, _own, _queries, _publish) = (node, own, queries, publish);
        Receive<MeshView>(OnView);
        Receive<Query>(query => AskAsync(query.Member).PipeTo(Self));
        Receive<Answer>(answer => _differences.ContainsKey(answer.Member), OnAnswer);
        Receive<Answer>(_ => { }); // the member has left
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private void OnView(MeshView view)
    {
        var members = view.Members.Where(member => member.Name != _node.Name).Select(member => member.Identity).ToHashSet();
        foreach (var member in members.Where(member => _differences.TryAdd(member, null)))
        {
            Timers.StartSingleTimer(member, new Query(member), Tolerance);
        }

        foreach (var member in _differences.Keys.Except(members).ToArray())
        {
            Timers.Cancel(member);
            if (_differences.Remove(member, out var difference) && difference is not null)
            {
                Publish();
            }
        }
    }

    private async Task<Answer> AskAsync(NodeIdentity member)
    {
        var answer = await _queries.AskAsync(member.Name, NodeQueryKinds.Defaults, Nothing.Instance, CancellationToken.None).ConfigureAwait(false);
        return new(member, answer.IsOfOtherVersion ? NodeDefaults.WithoutLevel : answer.Value);
    }

    private void OnAnswer(Answer answer)
    {
        if (answer.Defaults is null)
        {
            Timers.StartSingleTimer(answer.Member, new Query(answer.Member), RetryInterval);
        }
        else if (_own.DescribeDifference(answer.Defaults) is { } difference)
        {
            _differences[answer.Member] = difference;
            _node.Log.DefaultsDiffer(Describe([answer.Member.Name], difference));
            Publish();
        }
    }

    private void Publish() => _publish(
    [
        .. from member in _differences
           where member.Value is not null
           orderby member.Key.Name
           group member.Key.Name by member.Value into names
           select new Alarm(AlarmKind, names.First(), [.. names], Describe([.. names], names.Key)),
    ]);

    private string Describe(string[] names, string difference) =>
        $"Nodes have different defaults: compared with {_node.Name}, {string.Join(", ", names)} {(names.Length == 1 ? "has" : "have")} "
        + $"{difference}. Work follows the settings of the node that runs it. Give all nodes the same level with UseDefaults, and the same overrides.";

    private sealed record Query(NodeIdentity Member) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    private sealed record Answer(NodeIdentity Member, NodeDefaults? Defaults) : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
