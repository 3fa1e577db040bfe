using System.Globalization;
using System.Text;
using Akka.Actor;

namespace Mesh.TestKit.Tests;

/// <summary>Counts its key's requests. "later" sends it a message ten minutes later, which counts too.</summary>
internal sealed class Counter : KeyedActor, IWithTimers
{
    private int _count;

    public ITimerScheduler Timers { get; set; } = null!;

    protected override ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
    {
        if (request.Payload.Span.SequenceEqual("later"u8))
        {
            Timers.StartSingleTimer("later", "later", TimeSpan.FromMinutes(10));
        }

        return new(Reply.With(Encoding.UTF8.GetBytes((++_count).ToString(CultureInfo.InvariantCulture))));
    }

    protected override void OnMessage(object message) => _count++;
}
