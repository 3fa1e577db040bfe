using Akka.Cluster;
using Mesh.Configuration;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Tests.Support;

namespace Mesh.Tests.Membership;

/// <summary>
/// Simulates a node that answers from memory, its voters, and another node that wants to stand in for it, each with its own clock. Paths are cut,
/// and messages arrive at some time, or never. One seed decides everything.
/// </summary>
internal sealed class ReadLeaseSimulation
{
    private const double Drift = 200e-6;
    private const double Seconds = 60;

    private static readonly NodeIdentity Holder = new("x", 7);

    private readonly Random _random;
    private readonly bool _countsReceipt;
    private readonly PriorityQueue<Action, double> _events = new(); // by true time, in seconds
    private readonly Clock _holder;
    private readonly Clock _asker;
    private readonly LeaseOptions _options;
    private readonly Lease _lease;
    private readonly SilenceTable _silences;
    private readonly List<(double At, ReadLease Reads)> _held = []; // each state of the holder's right
    private readonly HashSet<double> _gaps = []; // what the asker has found out

    /// <param name="seed">Decides everything that happens.</param>
    /// <param name="countsReceipt">Whether a lease that was renewed late has a gap. False shows that the simulation can fail.</param>
    public ReadLeaseSimulation(int seed, bool countsReceipt = true)
    {
        (_random, _countsReceipt) = (new Random(seed), countsReceipt);
        (_holder, _asker) = (NewClock(), NewClock());
        var voters = _random.Next(1, 6);
        var holder = TestOptions.Of(VoterSeeds.Hocon(voters, _random.Next(2) == 0 ? 5001 : 6000)); // the port of a voter, or of none
        var asker = TestOptions.Of(VoterSeeds.Hocon(voters, _random.Next(2) == 0 && voters > 1 ? 5002 : 6001));
        _options = holder.Lease;
        _lease = new Lease(Quorum.Of(holder.Node), _options);
        var askersPlace = Quorum.Of(asker.Node).Self;
        LeaseGrantor? own = null;
        for (var place = 0; place < voters; place++)
        {
            var clock = place == askersPlace ? _asker : NewClock();
            var grantor = NewGrantor(clock, isHolder: place == Quorum.Of(holder.Node).Self);
            own = place == askersPlace ? grantor : own;
            Schedule(place, grantor, clock, pings: place != Quorum.Of(holder.Node).Self, asks: place != askersPlace);
        }

        _silences = new SilenceTable(Quorum.Of(asker.Node), own);
    }

    /// <summary>How many gaps the other node knew of.</summary>
    public int Gaps => _gaps.Count;

    /// <summary>Returns the true time of a gap that the holder did not notice, or null.</summary>
    public double? Run()
    {
        _held.Add((0, _lease.Reads));
        while (_events.TryDequeue(out var happens, out var at))
        {
            happens();
            if (_held[^1].Reads != _lease.Reads)
            {
                _held.Add((at, _lease.Reads));
            }

            if (_silences.LastGapOf(Holder, _options.ReadDuration, _asker.At(at)) is { } gap)
            {
                _gaps.Add(_asker.TrueTimeOf(gap));
            }
        }

        return _gaps.Where(IsUnnoticed).Cast<double?>().FirstOrDefault();
    }

    /// <summary>Whether the holder had the right at that moment, or had it in one epoch before and afterwards.</summary>
    private bool IsUnnoticed(double gap)
    {
        var before = _held.FindLast(state => state.At <= gap).Reads;
        return before.EpochAt(_holder.At(gap)) is not null
            || _held.Any(state => state.At > gap && state.Reads.EpochAt(_holder.At(state.At)) == before.Epoch && before.Epoch > 0);
    }

    private LeaseGrantor NewGrantor(Clock clock, bool isHolder)
    {
        var grantor = new LeaseGrantor(_options, clock.At(0), hasNoPast: true);
        var view = LeaseGrantorTests.View(MemberStatus.Up, LeaseGrantorTests.Member(Holder, MemberStatus.Up));
        grantor.ApplyView(isHolder ? view with { Self = view.Members[0] } : view, clock.At(0));
        return grantor;
    }

    private void Schedule(int place, LeaseGrantor grantor, Clock clock, bool pings, bool asks)
    {
        var cuts = Enumerable.Range(0, 6).Select(_ => _random.NextDouble() * Seconds).Select(from => (from, to: from + (_random.NextDouble() * 5))).ToArray();
        for (var at = _random.NextDouble() / 2; pings && at < Seconds; at += 0.5)
        {
            if (!cuts.Any(cut => at >= cut.from && at < cut.to))
            {
                Ping(place, grantor, clock, at);
            }
        }

        for (var at = _random.NextDouble() / 5; asks && at < Seconds; at += 0.2)
        {
            Ask(place, grantor, clock, at);
        }
    }

    private void Ping(int place, LeaseGrantor grantor, Clock clock, double sentAt)
    {
        var arrives = sentAt + Delay();
        var answered = arrives + Delay();
        At(arrives, () =>
        {
            if (grantor.TryGrant(Holder, clock.At(arrives)))
            {
                At(answered, () => _lease.Granted(place, _holder.At(sentAt), _holder.At(_countsReceipt ? answered : sentAt)));
            }
        });
    }

    private void Ask(int place, LeaseGrantor grantor, Clock clock, double sentAt)
    {
        var arrives = sentAt + Delay();
        var answered = arrives + Delay();
        At(arrives, () =>
        {
            var silent = grantor.ReportSilentAt(clock.At(arrives));
            At(answered, () => _silences.Add(place, silent, _asker.At(sentAt), _asker.At(answered)));
        });
    }

    private void At(double time, Action happens) => _events.Enqueue(happens, time);

    private double Delay() => _random.Next(10) switch
    {
        0 => _random.NextDouble() * 4, // delayed in a buffer
        1 => 0,
        _ => _random.NextDouble() * 0.05,
    };

    private Clock NewClock() => new(_random.NextDouble() * 1e6, 1 + (((_random.NextDouble() * 2) - 1) * Drift));

    private sealed record Clock(double Zero, double Pace)
    {
        public TimeSpan At(double time) => TimeSpan.FromSeconds(Zero + (time * Pace));

        public double TrueTimeOf(TimeSpan time) => (time.TotalSeconds - Zero) / Pace;
    }
}
