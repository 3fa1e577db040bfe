using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text;

namespace Mesh.FunctionalTests.Telemetry;

/// <summary>Throws once for each payload, and then returns the activity that is current while it runs.</summary>
internal sealed class FlakyHandler : IServiceHandler
{
    private static readonly ConcurrentDictionary<string, bool> Seen = new();

    public async ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
    {
        await Task.Yield();
        return Seen.TryAdd(Encoding.UTF8.GetString(request.Payload.Span), true)
            ? throw new InvalidOperationException("the first time it throws")
            : Reply.With(Encoding.UTF8.GetBytes(Activity.Current?.Id ?? "none"));
    }
}

/// <summary>Returns the activity that is current while it runs.</summary>
internal sealed class TracedActor : KeyedActor
{
    protected override async ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
    {
        var before = Activity.Current?.Id;
        await Task.Delay(1, cancellationToken);
        return Reply.With(Encoding.UTF8.GetBytes(before == Activity.Current?.Id ? before ?? "none" : "another"));
    }
}
