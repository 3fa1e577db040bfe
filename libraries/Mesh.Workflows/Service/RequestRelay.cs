using System.Security.Cryptography;
using System.Text;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Telemetry;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>Sends a request with options to the owner of an instance.</summary>
internal delegate ValueTask<RequestResult> RelayToInstance(
    string key, byte[] payload, RequestOptions options, CancellationToken cancellationToken);

/// <summary>Stores a caller's request in its instance, and waits for the answer without holding the key. Thread-safe.</summary>
/// <remarks>
/// The answer may need later turns of the key, so the caller's call runs as a read-only call, which does not block those turns. It sends
/// <c>$request</c> to its own key to store the request, and then <c>$awaitAnswer</c> until the answer exists. The stored reply of
/// <c>$request</c> is a <see cref="RequestReceipt"/>, so a repeated call waits for the same answer on any node.
/// </remarks>
/// <param name="definition">The workflow.</param>
/// <param name="node">This node.</param>
/// <param name="send">Sends a request to the current owner of the key.</param>
/// <param name="isDraining">Whether this node is stopping.</param>
internal sealed class RequestRelay(WorkflowDefinition definition, NodeContext node, RelayToInstance send, Func<bool> isDraining)
{
    private static readonly TimeSpan HandoverCheckInterval = TimeSpan.FromMilliseconds(100);

    private static readonly RequestOptions PollOptions =
        new() { IsReadOnly = true, Idempotent = true, IsSystemRequest = true, Deadline = TimeSpan.FromSeconds(4) };

    /// <summary>Returns the result of a request.</summary>
    /// <exception cref="MeshException">The request is refused, or has no answer in time.</exception>
    public async ValueTask<RawJson?> AskAsync(RelayedCall call, SignalDelivery request)
    {
        var deadline = node.RequestClock.Monotonic() + call.Request.TimeLeft;
        call.ReplaceFailure = (cause, exception) => ReportKeptRequest(call.Request.Key!, request.Method, cause, exception);
        try
        {
            var receipt = await StoreAsync(call, request).ConfigureAwait(false);
            var answer = await WaitForAnswerAsync(call, receipt, deadline).ConfigureAwait(false);
            return answer.Error is { } error ? throw error.ToException(definition.Values.Json) : answer.Value;
        }
        catch (Exception exception) when (exception is MeshException { Outcome: not Outcome.Unknown } or InvalidOperationException)
        {
            call.ReplaceFailure = null; // the request was not stored, or the instance has refused it, so a filter may translate the error
            throw;
        }
    }

    private static RelayException CreateUnknown(string cause, Reason reason = Reason.StoreUnavailable) =>
        new(Reply.Unknown(reason, $"the workflow has not answered, and {cause}. It may still act on the request."));

    /// <summary>Returns the reply for a call that has failed after its request was stored. No node retries such a call.</summary>
    private Reply ReportKeptRequest(string key, string method, string cause, Exception? exception)
    {
        node.ThrottledLog.Of($"{definition.Service} {method}").RequestKeptAfterFailure(exception, key, definition.Service, method, cause);
        return Reply.Unknown(
            Reason.HandlerThrew, $"the workflow may have acted on the request, and the call failed only afterward. Cause: {cause}");
    }

    /// <summary>Stores the request in the key's turn. The receipt has the answer if the same commit has produced it.</summary>
    private async ValueTask<RequestReceipt> StoreAsync(RelayedCall call, SignalDelivery request)
    {
        var arguments = RawJson.ToArguments("request", request with { CallId = GetCallId(call.Request) });
        var payload = TypedCall.ToPayload("$request", arguments);
        return ReadReceipt(await SendAsync(call, payload, CreateStoreOptions(call.Request)).ConfigureAwait(false));
    }

    /// <summary>
    /// Waits for the answer by long polling. Each poll waits in <see cref="CommitWaiters{T}"/>, and returns as soon as the answer is
    /// committed.
    /// </summary>
    private async ValueTask<OperationOutcome> WaitForAnswerAsync(RelayedCall call, RequestReceipt receipt, TimeSpan deadline)
    {
        var poll = TypedCall.ToPayload("$awaitAnswer", RawJson.ToArguments("id", receipt.Id));
        while (receipt.Answer is null)
        {
            if (node.RequestClock.Monotonic() >= deadline)
            {
                throw CreateUnknown("the deadline has passed", Reason.DeadlineExceeded);
            }

            var result = await SendAsync(call, poll, PollOptions).ConfigureAwait(false);
            receipt = result.Outcome is Outcome.Replied or Outcome.Refused
                ? ReadReceipt(result)
                : throw CreateUnknown("its answer cannot be read");
        }

        return receipt.Answer;
    }

    /// <summary>
    /// Sends a request, and stops waiting when a handover begins, so that the caller retries on the next owner. Otherwise, the call would
    /// delay this node's drain, and would miss an answer that the next owner commits.
    /// </summary>
    private async ValueTask<RequestResult> SendAsync(RelayedCall call, byte[] payload, RequestOptions options)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(call.CancellationToken);
        var result = send(call.Request.Key!, payload, options, stop.Token).AsTask();
        while (!result.IsCompleted)
        {
            await ((Task)result).WaitAsync(HandoverCheckInterval, node.Clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!result.IsCompleted && (call.Key.IsLeaving || isDraining())
                && definition.Safeguards.IsOn(Safeguard.RequestsYieldToHandover))
            {
                await stop.CancelAsync().ConfigureAwait(false);
                throw CreateUnknown("its key is moving to another node");
            }
        }

        call.CancellationToken.ThrowIfCancellationRequested();
        return await result.ConfigureAwait(false);
    }

    /// <summary>Hashes the caller's request ID, identity and arguments, so that only the same call finds the answer.</summary>
    private string? GetCallId(in Request call)
    {
        if (call.AttemptsId is not { } id || !ParsedRequestId.IsFromCaller(id)
            || !definition.Safeguards.IsOn(Safeguard.RequestsAreStoredOnce))
        {
            return null;
        }

        byte[] parts = [.. Encoding.UTF8.GetBytes($"{id} {call.CallerIdentity} "), .. DefaultArguments.RemoveFromCall(call.Payload.Span)];
        return Convert.ToHexStringLower(SHA256.HashData(parts).AsSpan(0, 16));
    }

    /// <summary>Creates the options of <c>$request</c>. Its ID differs from the call's ID, which is in use on this node.</summary>
    private RequestOptions CreateStoreOptions(in Request call)
    {
        var options = new RequestOptions { Deadline = call.TimeLeft, Context = call.Context, Idempotent = true, IsSystemRequest = true };
        if (call.AttemptsId is not { } id || !definition.Safeguards.IsOn(Safeguard.RequestsAreStoredOnce))
        {
            return options;
        }

        // Even the first attempt of a call may come second: its node can be slow, and sends to whichever node owns the key by then.
        return ParsedRequestId.IsFromCaller(id)
            ? options with { RequestId = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(id))) }
            : options with { Caller = new(call.Service, call.Key, mayHaveRun: true, id, node.RequestClock.GetTimestamp()) };
    }

    private RequestReceipt ReadReceipt(in RequestResult result)
    {
        if (result.IsReplied)
        {
            return RawJson.FromUtf8(result.Payload.Span).ToRecord<RequestReceipt>();
        }

        var error = ErrorText.Of(result);
        var reason = result.Reason is Reason.Overloaded or Reason.RequestIdReused or Reason.TooLarge
            ? result.Reason
            : Reason.StoreUnavailable;
        throw result.Outcome switch
        {
            Outcome.Refused => MeshException.FromRecord(error.Code, error.Text, result.Payload, definition.Values.Json),
            Outcome.Rejected or Outcome.Unreachable => new RelayException(Reply.Rejected(reason, error.Text, result.RetryAfter ?? default)),
            Outcome.HandlerFailed => new InvalidOperationException($"The request could not be stored: {error.Text}"),
            _ => new RelayException(Reply.Unknown(Reason.StoreUnavailable, error.Text)),
        };
    }
}
