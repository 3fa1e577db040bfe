namespace Mesh.Tests.Services;

/// <summary>Counts its requests, and throws, refuses, stops or waits as their payloads say.</summary>
internal sealed class ObedientActor : KeyedActor
{
    private readonly TimeProvider _clock;
    private readonly TaskCompletionSource _waits;
    private byte _count;

    public ObedientActor(TimeProvider clock, Action<string> made, TaskCompletionSource waits)
    {
        (_clock, _waits) = (clock, waits);
        made(Self.Path.Name);
        if (Self.Path.Name == "unmakeable")
        {
            throw new InvalidOperationException("It cannot be made.");
        }
    }

    protected override async ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
    {
        switch (System.Text.Encoding.UTF8.GetString(request.Payload.Span))
        {
            case "throw":
                throw new InvalidOperationException("as asked");
            case "throw later":
                await Task.Yield();
                throw new InvalidOperationException("as asked");
            case "refuse":
                throw MeshException.Refused("too-many", "No.");
            case "refuse later":
                await Task.Yield();
                throw MeshException.Refused("too-many", "No.");
            case "stop":
                Context.Stop(Self);
                break;
            case "stop and wait":
                Context.Stop(Self);
                await Task.Delay(Timeout.Infinite, cancellationToken);
                break;
            case "wait for the clock":
                var delay = Task.Delay(TimeSpan.FromSeconds(1), _clock, cancellationToken);
                _waits.TrySetResult();
                await delay;
                break;
        }

        return Reply.With(new[] { ++_count });
    }
}
