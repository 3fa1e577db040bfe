using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Membership;

/// <summary>
/// Compares the rings of all nodes each second. Reports each disagreement once, and its end once. <c>/user/mesh/agreement</c>.
/// Decides nothing: see <see cref="RingAgreement"/>.
/// </summary>
internal sealed class RingAgreementActor : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly NodeContext _node;
    private readonly StateGossip _states;
    private readonly Action<ImmutableArray<Alarm>> _publish;
    private readonly RingAgreement _agreement = new();
    private ImmutableArray<Disagreement> _current = [];
    private MeshView _view = MeshView.Empty;

    /// <param name="node">The node's clock and log.</param>
    /// <param name="states">The rings that peers report.</param>
    /// <param name="publish">Receives all alarms when they change.</param>
    public RingAgreementActor(NodeContext node, StateGossip states, Action<ImmutableArray<Alarm>> publish)
    {
        (_node, _states, _publish) = (node, states, publish);
        Receive<MeshView>(view => _view = view);
        Receive<Compare>(_ => OnCompare());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Timers.StartPeriodicTimer("compare", Compare.Instance, Interval);

    private void OnCompare()
    {
        var now = _node.Clock.Monotonic();
        var found = _agreement.Judge(RingReport.All(_view, _states, now), now);
        var ended = _current.Where(old => !found.Any(old.Equals)).ToArray();
        var begun = found.Where(disagreement => !_current.Any(disagreement.Equals)).ToArray();
        _current = found;
        foreach (var disagreement in ended)
        {
            _node.Log.RingsAgree(disagreement.Service, string.Join(", ", disagreement.Odd));
            PublishEvent(disagreement, hasEnded: true);
        }

        foreach (var disagreement in begun)
        {
            _node.Log.RingsDisagree(TextOf(disagreement));
            PublishEvent(disagreement, hasEnded: false);
        }

        if (ended.Length + begun.Length > 0)
        {
            _publish(
            [
                .. found.Select(disagreement => new Alarm(
                    "ring-disagreement", disagreement.Service, disagreement.Odd, TextOf(disagreement))),
            ]);
        }
    }

    private static void PublishEvent(Disagreement disagreement, bool hasEnded) => Context.System.EventStream.Publish(
        new RingDisagreement(disagreement.Service, disagreement.Odd, hasEnded));

    private static string TextOf(Disagreement disagreement) =>
        $"Nodes disagree about key ownership: {string.Join(", ", disagreement.Odd)} {(disagreement.Odd.Length == 1 ? "has" : "have")} used "
        + $"a different hash ring for {disagreement.Service} than other nodes for more than {RingAgreement.StableAfter.TotalSeconds:0} s. "
        + "Check the network between the nodes. If the disagreement continues, restart the named nodes.";

    private sealed class Compare : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static Compare Instance { get; } = new();
    }
}
