using Akka.Actor;
using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Telemetry;
using Mesh.Tests.Support;
using Mesh.Tests.Transport;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Services;

public sealed class KeyedTimerTests : ActorTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly FakeTimeProvider _clock = new();
    private readonly ListLogger _log = new();
    private readonly ReplyCollector _answers = new();

    [Theory]
    [InlineData("keep", "An actor of 's' stopped (Idle) with 1 timers, which will not fire")]
    [InlineData("cancel", null)]
    public async Task AnIdleActorThatStopsWithATimerSaysSo(string key, string? told)
    {
        var host = new KeyedHost(
            TestOptions.Of().ServiceDefaults with
            {
                Name = "s",
                Affinity = Affinity.Preferred,
                PassivateAfter = TimeSpan.FromMilliseconds(40),
            },
            maxPayloadBytes: 1_000,
            _clock,
            new RunningRequests(_clock, TimeSpan.FromSeconds(30)))
        {
            Log = new ThrottledLog(_log, _clock),
        };
        var keys = new ActorKeys(Props.Create<Reminder>());
        Sys.ActorOf(Props.Create(() => new KeyedServiceActor(host, keys)));
        WaitUntil(() => host.Owner is not null);

        host.Accept(new IncomingRequest(1, _answers, "s", key, default, _clock.Monotonic() + TimeSpan.FromHours(1)));
        Assert.Equal(Outcome.Replied, (await _answers.AnswerTo(1)).Outcome);
        await Eventually.Async(() => host.Active == 0, () => "the request still runs", Patience); // it is answered first
        _clock.Advance(TimeSpan.FromSeconds(1));
        await Eventually.Async(() => host.Activations.IsEmpty, () => "still active", Patience);

        host.Accept(new IncomingRequest(2, _answers, "s", key, default, _clock.Monotonic() + TimeSpan.FromHours(1))); // waits until the first actor has stopped
        Assert.Equal(Outcome.Replied, (await _answers.AnswerTo(2)).Outcome);
        Assert.Equal(told, _log.All.FirstOrDefault());
    }

    private sealed class Reminder : KeyedActor, IWithTimers
    {
        private string _key = "";

        public ITimerScheduler Timers { get; set; } = null!;

        protected override ValueTask OnActivate(ActivationContext context, CancellationToken cancellation)
        {
            _key = context.Key;
            return default;
        }

        protected override ValueTask OnDeactivate(DeactivationReason reason, CancellationToken cancellation)
        {
            if (_key == "cancel")
            {
                Timers.CancelAll();
            }

            return default;
        }

        protected override ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellation)
        {
            Timers.StartSingleTimer("due", "due", TimeSpan.FromHours(1));
            return new(Reply.Empty);
        }
    }
}
