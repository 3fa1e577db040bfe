using System.Diagnostics;
using Mesh.Routing;
using Microsoft.AspNetCore.Connections;

namespace Mesh.Gateway.Forwarding;

/// <summary>
/// Sends a forwarded request to the instance that its routes choose, and sends it again where that is allowed:
/// <see cref="RetryPolicy"/> decides what follows an attempt, as for every request of the mesh. The forwarder calls this handler,
/// and streams the response. Thread-safe.
/// </summary>
/// <param name="transport">The connections to instances.</param>
/// <param name="clock">Measures attempts and deadlines.</param>
/// <param name="random">Varies the pauses before retries.</param>
/// <param name="node">This node's name, for spans.</param>
internal sealed class UpstreamHandler(InstanceTransport transport, TimeProvider clock, Random random, string node = "") : HttpMessageHandler
{
    /// <exception cref="HttpRequestException">There was no response; <see cref="ForwardedRequest.Failure"/> has the reason.</exception>
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage message, CancellationToken cancellation)
    {
        var request = ForwardedRequest.Of(message);
        message.Content = ForwardedBody.Of(request, message);
        var began = clock.GetTimestamp();
        var left = request.Deadline;
        FailedResponse? last = null; // returned to the caller, unless another attempt does better
        try
        {
            while (left > TimeSpan.Zero && request.Begin(clock) is { } attempt)
            {
                message.RequestUri = InstanceAddress.Of(attempt.Instance.Instance.Address, request.PathAndQuery);
                message.Headers.Host = attempt.Instance.Instance.Host; // with https, the name that the certificate must be for
                var (response, next) = await AttemptAsync(request, message, attempt, left, cancellation);
                if (next == NextStep.End)
                {
                    if (response is not null)
                    {
                        return response;
                    }

                    break;
                }

                if (response is null)
                {
                    attempt.End();
                }
                else
                {
                    last?.Drop();
                    last = new(response, attempt);
                }

                left = request.Deadline - clock.GetElapsedTime(began);
                if (next == NextStep.Retry && request.Pause(Chance()) is { Ticks: > 0 } pause && left > TimeSpan.Zero)
                {
                    await Task.Delay(pause < left ? pause : left, clock, cancellation).ConfigureAwait(false);
                    left = request.Deadline - clock.GetElapsedTime(began);
                }
            }

            if (last is { } answer)
            {
                last = null;
                request.Resume(answer.Attempt);
                return answer.Response;
            }
        }
        finally
        {
            last?.Drop();
        }

        request.Failure ??= left <= TimeSpan.Zero ? ForwardFailures.Overdue(request) : ForwardFailures.NoInstanceLeft(request);
        throw new HttpRequestException(request.Failure?.Detail);
    }

    private async Task<(HttpResponseMessage? Response, NextStep Next)> AttemptAsync(
        ForwardedRequest request,
        HttpRequestMessage message,
        Attempt attempt,
        TimeSpan left,
        CancellationToken caller)
    {
        // A request that may be repeated leaves an instance that becomes suspect, if another one is well. An instance that was
        // already suspect when it was chosen is tried anyway, because there was no better one.
        var maySwitch = CanSendAgain(request) && RetryPolicy.MayLeaveSuspect(request.Idempotent, request.Losses)
            && !attempt.Instance.IsSuspect && request.CanGoElsewhere();
        var untilSuspect = maySwitch ? attempt.Instance.UntilSuspect : CancellationToken.None;
        using var attemptLimit = CancellationTokenSource.CreateLinkedTokenSource(caller, untilSuspect);
        attemptLimit.CancelAfter(left);
        try
        {
            var response = await SendOnceAsync(request, message, attempt, attemptLimit.Token).ConfigureAwait(false);
            return (response, JudgeResponse(request, attempt, response));
        }
        catch (OperationCanceledException) when (untilSuspect.IsCancellationRequested && !caller.IsCancellationRequested)
        {
            return (null, NextStep.Reroute);
        }
        catch (OperationCanceledException late) when (!attemptLimit.IsCancellationRequested) // only connecting has a time limit of its own
        {
            return (null, JudgeFault(request, message, attempt, late));
        }
        catch (OperationCanceledException)
        {
            attempt.End(caller.IsCancellationRequested ? LoadOutcome.Withdrawn : LoadOutcome.Failed);
            request.Failure = caller.IsCancellationRequested ? null : ForwardFailures.Overdue(request);
            caller.ThrowIfCancellationRequested();
            return (null, NextStep.End);
        }
        catch (Exception fault) when (fault is HttpRequestException or IOException)
        {
            return (null, JudgeFault(request, message, attempt, fault));
        }
    }

    private Task<HttpResponseMessage> SendOnceAsync(
        ForwardedRequest request, HttpRequestMessage message, Attempt attempt, CancellationToken cancellation)
    {
        var span = AttemptSpan.Begin(message, request, attempt, node);
        InstanceConnection.Forget(message);
        var sent = (request.NeedsFreshConnection ? transport.Fresh : transport.Requests).SendAsync(message, cancellation);
        return span is null ? sent : TracedAsync(sent, span, attempt);
    }

    private static async Task<HttpResponseMessage> TracedAsync(Task<HttpResponseMessage> sent, Activity span, Attempt attempt)
    {
        try
        {
            var response = await sent.ConfigureAwait(false);
            AttemptSpan.Answered(span, (int)response.StatusCode);
            return response;
        }
        catch (Exception fault)
        {
            AttemptSpan.Failed(span, fault switch
            {
                _ when IsConnectFault(fault) => "not-sent",
                OperationCanceledException => attempt.Instance.IsSuspect ? "suspect" : "cancelled",
                _ => "connection-lost",
            });
            throw;
        }
    }

    private static NextStep JudgeResponse(
        ForwardedRequest request, Attempt attempt, HttpResponseMessage response)
    {
        var (end, outcome, reason) = ResponseMeaning.Of((int)response.StatusCode);
        attempt.Answered(end);
        return outcome != Outcome.Replied && CanSendAgain(request)
            && request.Judge(AttemptOutcome.Answered, outcome, reason) == NextStep.Retry && request.TryRetry()
            ? NextStep.Retry
            : NextStep.End;
    }

    private static NextStep JudgeFault(ForwardedRequest request, HttpRequestMessage message, Attempt attempt, Exception fault)
    {
        if (IsOfCaller(fault))
        {
            attempt.End(LoadOutcome.Withdrawn);
            return NextStep.End;
        }

        if (IsUnreadable(fault))
        {
            attempt.End(LoadOutcome.Answered); // this side's library refuses the response, which is not held against the server
            request.Failure = ForwardFailures.Unreadable(request, attempt, fault);
            return NextStep.End;
        }

        var wasSent = !IsConnectFault(fault);
        var wasKept = wasSent && !InstanceConnection.WasOpenedFor(message) && !request.NeedsFreshConnection;
        if (!wasSent)
        {
            attempt.Instance.ConnectionRefused();
        }

        request.Losses += wasSent ? 1 : 0;
        var next = request.Judge(wasSent ? AttemptOutcome.ConnectionLost : AttemptOutcome.NeverSent);
        attempt.End(wasSent && !wasKept ? LoadOutcome.Failed : LoadOutcome.Withdrawn);
        if (next != NextStep.End && (!wasSent || CanSendAgain(request))) // without a connection, no part of the body was sent
        {
            request.GivenUpBy = wasKept ? attempt.Instance.Name : null;
            return next;
        }

        request.Failure = ForwardFailures.Lost(request, attempt, wasSent, fault);
        return NextStep.End;
    }

    /// <summary>Whether a request that may have been sent in part can be sent again from its beginning.</summary>
    private static bool CanSendAgain(ForwardedRequest request) => !request.HasBody || request.Body is not null;

    /// <summary>Whether the request's own body broke off or violated HTTP, which is not the instance's fault.</summary>
    private static bool IsOfCaller(Exception fault)
    {
        for (var cause = fault.InnerException; cause is not null; cause = cause.InnerException)
        {
            if (cause is BadHttpRequestException or ConnectionResetException or ConnectionAbortedException)
            {
                return true;
            }
        }

        return false;
    }

    private static bool IsConnectFault(Exception fault) => fault is OperationCanceledException { InnerException: TimeoutException }
        or HttpRequestException
    {
        HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError
                or HttpRequestError.SecureConnectionError or HttpRequestError.ProxyTunnelError,
    };

    private static bool IsUnreadable(Exception fault) => fault is HttpRequestException
    {
        HttpRequestError: HttpRequestError.InvalidResponse or HttpRequestError.ConfigurationLimitExceeded,
    };

    private double Chance()
    {
        lock (random)
        {
            return random.NextDouble();
        }
    }
}

/// <summary>The response of a failed attempt, kept while another attempt is made.</summary>
/// <param name="Response">The response; its body has not been read.</param>
/// <param name="Attempt">The attempt, which lasts as long as its response.</param>
internal sealed record FailedResponse(HttpResponseMessage Response, Attempt Attempt)
{
    /// <summary>Gives the response up.</summary>
    internal void Drop()
    {
        Response.Dispose();
        Attempt.End();
    }
}
