using System.Buffers;
using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Invoking;
using Mesh.Persistence;
using Mesh.Primitives;
using Mesh.TypedServices;

namespace Mesh.KeyHandlers;

/// <summary>Runs a <see cref="CallSequence"/> on one working copy, up to the first call that does not succeed.</summary>
/// <remarks>The sender repeats that call alone, so only a service whose methods have no effect outside their commit takes sequences.</remarks>
internal static class SequenceRunner
{
    public static bool IsSequence(in Request request) =>
        request is { Kind: RequestKind.Call, IsExternal: false } && request.Payload.Span.StartsWith(CallSequence.Head.Span);

    public static async ValueTask<Reply> RunAsync<TState>(
        DurableKeyContext<TState> context, Request request, KeyChanges<TState> changes, CancellationToken cancellationToken)
        where TState : class, new()
    {
        if (context.Service is not TypedService { ActsOnlyThroughMesh: true, Class.MakesCalls: false }
            || context.Participants is not null
            || context.Served.Definition.SharedCommits == SharedCommits.Off)
        {
            return Reply.With(CallSequence.Unsupported);
        }

        if (request.MayHaveRun) // one of the calls may hang or crash its node, and must not take the other calls with it
        {
            return Reply.Empty;
        }

        var (rest, results) = (request.Payload[CallSequence.Head.Length..], new ArrayBufferWriter<byte>());
        var endsAt = context.Clock.Monotonic() + BatchRules.MaxTime;
        for (var index = 0; ByteParts.TryTake(ref rest, out var payload); index++)
        {
            var call = request with { Payload = payload, AttemptsId = $"{request.AttemptsId}-{index}" };
            if (await TryCallAsync(context.Service, call, changes, cancellationToken).ConfigureAwait(false) is not { Reason: Reason.None } reply)
            {
                break;
            }

            ByteParts.Add(results, reply.Payload.Span);
            var isFull = results.WrittenCount >= CallSequence.MaxBytes || changes.SentBytes + changes.Collections.Bytes >= BatchRules.MaxBytes;
            if (isFull || changes.EndsBatch || changes.Entries?.Failure is not null || context.Clock.Monotonic() >= endsAt)
            {
                break;
            }
        }

        // Only an exception discards the changes.
        return results.WrittenCount <= context.Settings.MaxPayloadBytes
            ? Reply.With(results.WrittenMemory)
            : throw new InvalidOperationException("The results of several routed messages do not fit into one reply. Each message runs again alone.");
    }

    private static async ValueTask<Reply?> TryCallAsync<TState>(
        IKeyRequests service, Request call, KeyChanges<TState> changes, CancellationToken cancellationToken)
        where TState : class, new()
    {
        try
        {
            return await service.HandleAsync(call, changes, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested) // the call's own request reports the exception
        {
            return null;
        }
    }
}
