using Akka.Actor;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Telemetry;
using Mesh.Tests.Support;
using Mesh.Tests.Transport;

namespace Mesh.Tests.Services;

public sealed class KeyedTimerTests : KeyedActorTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly ListLogger _log = new();

    [Theory]
    [InlineData("keep", true)]
    [InlineData("cancel", false)]
    public async Task AnIdleActorThatStopsWithATimerSaysSo(string key, bool isTold)
    {
        var host = new KeyedHost(
            DefinitionOf("s") with { PassivateAfter = TimeSpan.FromMilliseconds(40) }, maxPayloadBytes: 1_000, Clock, Running)
        {
            Log = new ThrottledLog(_log, Clock),
        };
        Start(host, Props.Create<Reminder>());

        host.Accept(new IncomingRequest(1, Answers, "s", key, default, Clock.Monotonic() + TimeSpan.FromHours(1)));
        Assert.Equal(Outcome.Replied, (await Answers.AnswerTo(1)).Outcome);
        await Eventually.Async(() => host.Active == 0, () => "the request still runs", Patience); // it is answered first
        Clock.Advance(TimeSpan.FromSeconds(1));
        await Eventually.Async(() => host.Activations.IsEmpty, () => "still active", Patience);

        // This one waits until the first actor has stopped.
        host.Accept(new IncomingRequest(2, Answers, "s", key, default, Clock.Monotonic() + TimeSpan.FromHours(1)));
        Assert.Equal(Outcome.Replied, (await Answers.AnswerTo(2)).Outcome);
        var told = _log.All.FirstOrDefault();
        Assert.Equal(isTold, told is not null);
        if (isTold)
        {
            Mentions.All(told, "'s'", "(Idle)", "1 active timers");
        }
    }

    private sealed class Reminder : KeyedActor, IWithTimers
    {
        private string _key = "";

        public ITimerScheduler Timers { get; set; } = null!;

        protected override ValueTask OnActivate(ActivationContext context, CancellationToken cancellationToken)
        {
            _key = context.Key;
            return default;
        }

        protected override ValueTask OnDeactivate(DeactivationReason reason, CancellationToken cancellationToken)
        {
            if (_key == "cancel")
            {
                Timers.CancelAll();
            }

            return default;
        }

        protected override ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
        {
            Timers.StartSingleTimer("due", "due", TimeSpan.FromHours(1));
            return new(Reply.Empty);
        }
    }
}
