using System.Collections.Concurrent;
using System.Collections.Immutable;
using Mesh.Tests.Support;
using Mesh.Upstreams;
using Microsoft.Extensions.Time.Testing;
using static Mesh.Tests.Upstreams.UpstreamDefinitions;

namespace Mesh.Tests.Upstreams;

public sealed class ProbeSchedulerTests
{
    private const int Places = 2;

    private readonly FakeTimeProvider _clock = new();
    private readonly HeldProber _prober = new();
    private readonly UpstreamRoutingOptions _options = TestUpstreams.Routing($"mesh.http.max-probes = {Places}");
    private readonly UpstreamDefinition _upstream = new UpstreamDefinitions().Of("orders");
    private readonly ProbeScheduler _rounds;

    public ProbeSchedulerTests() => _rounds = new ProbeScheduler(_prober, _options.Http.MaxProbes, new Random(1));

    [Fact]
    public async Task OneLookHasAllProbedThoughFewAtOnce()
    {
        var candidates = Watch(10);

        Look();
        Assert.Equal(Places, _prober.UnderWay);
        await _prober.AnswerAllAsync();

        Assert.Equal(10, _prober.Probes);
        Assert.Equal(Places, _prober.MostUnderWay);
        Assert.DoesNotContain(candidates, candidate => candidate.IsSuspect);
    }

    [Fact]
    public async Task WhatWaitsForAPlaceIsProbedOnceAndNotSuspectedForIt()
    {
        var candidates = Watch(3);
        Look();
        await _prober.AnswerAllAsync();
        LookFor(_upstream.Check.Interval * 10); // two are sent and not answered, so the third one waits

        Assert.Equal(5, _prober.Probes);
        Assert.Single(candidates, candidate => !candidate.IsSuspect);

        await _prober.AnswerAllAsync();
        Assert.Equal(6, _prober.Probes);
    }

    private ImmutableArray<InstanceCandidate> Watch(int count)
    {
        ImmutableArray<InstanceCandidate> candidates = [.. Enumerable.Range(0, count).Select(number =>
            new InstanceCandidate(Instance($"i{number}"), _upstream.Check, _options.Detection, _clock) { IsProber = true })];
        _rounds.Watch(candidates.Select(candidate => new ProbeScheduler.Watched(candidate, _upstream, candidate.Name, ["node1"])));
        return candidates;
    }

    private void LookFor(TimeSpan time)
    {
        for (var left = time; left > TimeSpan.Zero; left -= InstanceMonitor.EvaluationInterval)
        {
            _clock.Advance(InstanceMonitor.EvaluationInterval);
            Look();
        }
    }

    private void Look() => _rounds.Evaluate(_clock.GetElapsedTime(0), SuspectVotes.None, localHealth: 1);

    /// <summary>Answers that the instance is healthy, but only when the test lets it.</summary>
    private sealed class HeldProber : IInstanceProber
    {
        private readonly ConcurrentQueue<TaskCompletionSource<ProbeResult>> _held = [];

        public int Probes { get; private set; }

        public int MostUnderWay { get; private set; }

        public int UnderWay => _held.Count;

        public Task<ProbeResult> ProbeAsync(UpstreamInstance instance, UpstreamDefinition upstream)
        {
            var held = new TaskCompletionSource<ProbeResult>();
            _held.Enqueue(held);
            Probes++;
            MostUnderWay = Math.Max(MostUnderWay, UnderWay);
            return held.Task;
        }

        /// <summary>
        /// Answers the current probes and those that follow from this, on a thread where all consequences run immediately.
        /// </summary>
        public Task AnswerAllAsync() => Task.Run(() =>
        {
            while (_held.TryDequeue(out var held))
            {
                held.SetResult(new ProbeResult(ProbeOutcome.Passed, TimeSpan.FromMilliseconds(1), "status 200"));
            }
        });
    }
}
