using System.Buffers.Binary;
using System.Text;

namespace Mesh.Tests.Support;

/// <summary>Returns the payload immediately.</summary>
internal sealed class EchoHandler : IServiceHandler
{
    public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) =>
        ValueTask.FromResult(Reply.With(request.Payload));
}

/// <summary>Does what the payload asks for.</summary>
internal sealed class MoodyHandler : IServiceHandler
{
    public async ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
    {
        switch (Encoding.UTF8.GetString(request.Payload.Span))
        {
            case "throw":
                throw new InvalidOperationException("a secret of the handler's");
            case "throw later":
                await Task.Yield();
                throw new InvalidOperationException("a secret of the handler's");
            case "malformed":
                return Reply.Malformed("the moody handler wants no 'malformed'");
            case "unprocessable":
                return Reply.Unprocessable("the moody handler can't do 'unprocessable'");
            case "never":
                await Task.Delay(Timeout.Infinite, cancellationToken);
                return Reply.Empty;
            case "huge":
                return Reply.With(new byte[2 << 20]);
            default:
                await Task.Yield();
                return Reply.With(request.Payload);
        }
    }
}

/// <summary>Counts its key's requests. Each reply is the count so far.</summary>
internal sealed class CounterActor : KeyedActor
{
    private int _count;

    protected override ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
    {
        if (request.Payload.Length == 1)
        {
            throw new InvalidOperationException("a payload of one byte makes the counter throw");
        }

        var reply = new byte[4];
        BinaryPrimitives.WriteInt32LittleEndian(reply, ++_count);
        return ValueTask.FromResult(Reply.With(reply));
    }
}

/// <summary>
/// Calls the keys that the payload lists, each from the actor of the one before. The reply is how the last call ended.
/// </summary>
internal sealed class CallingActor(MeshClient mesh) : KeyedActor
{
    protected override async ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
    {
        var keys = Encoding.UTF8.GetString(request.Payload.Span).Split(' ', 2, StringSplitOptions.RemoveEmptyEntries);
        if (keys.Length == 0)
        {
            return Reply.With("end"u8.ToArray());
        }

        var result = await mesh.SendAsync(
            request.Service, keys[0], Encoding.UTF8.GetBytes(keys.Length > 1 ? keys[1] : ""), default, cancellationToken);
        return Reply.With(result.IsReplied ? result.Payload : Encoding.UTF8.GetBytes($"{result.Outcome} {result.Reason}"));
    }
}
