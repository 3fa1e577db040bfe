using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Telemetry;
using Mesh.TypedServices;

namespace Mesh.Services;

/// <summary>Runs one service's requests on this node. Thread-safe.</summary>
internal abstract class ServiceHost(
    ServiceDefinition definition, int maxPayloadBytes, TimeProvider clock, RunningRequests? running = null, QueueWaitLimit? waitLimit = null)
{
    /// <summary>The most requests of one <see cref="Prefetch"/>.</summary>
    public const int MaxPrefetched = 32;

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    public ServiceDefinition Definition { get; } = definition;

    /// <summary>The node's name, for its trace spans.</summary>
    public string Node { get; init; } = string.Empty;

    /// <summary>Recognizes the payloads of methods that HTTP callers cannot use; null if there are none. Set before the first request.</summary>
    public Func<ReadOnlyMemory<byte>, bool>? IsInternalCall { get; set; }

    /// <summary>Whether the service has a contract, so that its payloads begin with the name of a method.</summary>
    public bool IsTyped { get; init; }

    /// <summary>The code that still runs after its deadline. The mailboxes of a stateless service have their own list.</summary>
    public HungMethods Hangs { get; } = new();

    /// <summary>The calls that overloaded queues have rejected.</summary>
    public ShedCalls Shed { get; } = new(definition.Name, RetryAfter);

    /// <summary>Null if calls wait until their deadlines.</summary>
    public QueueWaitLimit? WaitLimit => waitLimit;

    /// <summary>Null without a <see cref="WaitLimit"/>, and where a test decides which threads run calls.</summary>
    public ThreadQueue? Threads { get; init; }

    /// <inheritdoc cref="NodeContext.LacksProcessor"/>
    public Func<bool> LacksProcessor { get; init; } = static () => false;

    public Safeguards Safeguards { get; init; } = Safeguards.All;

    /// <summary>Whether the service is a part of Mesh that has its own flow control, such as the delivery of events.</summary>
    public bool HasOwnFlowControl { get; init; }

    /// <summary>The current monotonic time.</summary>
    public TimeSpan Now => clock.Monotonic();

    /// <summary>Counts the requests that arrive.</summary>
    public KeyTraffic Traffic { get; } = new(clock);

    /// <summary>The host of the service's keys; null if the service has neither keys nor mailboxes.</summary>
    public virtual KeyedHost? Keyed => this as KeyedHost;

    /// <summary>Requests that wait or run here.</summary>
    public abstract int Pending { get; }

    /// <summary>Requests that run here; for a keyed service, keys that have requests.</summary>
    public virtual int Active => Pending;

    /// <summary>Keys that have an actor here.</summary>
    public virtual int Keys => 0;

    /// <summary>How many keys may have one; 0 for handlers.</summary>
    public virtual int KeyLimit => 0;

    /// <summary>The requests that run asynchronously on this node.</summary>
    protected RunningRequests Running { get; } = running ?? new RunningRequests(clock, TimeSpan.Zero);

    /// <summary>Brings what these requests will need into the processor's cache. Some may be for other services.</summary>
    public virtual void Prefetch(ReadOnlySpan<IncomingRequest> next)
    {
    }

    /// <summary>Takes one request, and ensures that it is answered.</summary>
    public abstract void Accept(in IncomingRequest request);

    /// <summary>
    /// Refuses new requests, hands back those that wait, so that their callers' nodes send them elsewhere, and completes when
    /// nothing runs.
    /// </summary>
    /// <exception cref="OperationCanceledException">It took too long: some requests still run.</exception>
    public abstract Task DrainAsync(CancellationToken cancellation);

    /// <summary>Answers waiting requests that have expired; called every few milliseconds.</summary>
    public virtual void Sweep(TimeSpan now)
    {
    }

    /// <summary>
    /// Returns the request for the handler; null if its deadline has passed or it was cancelled, and it has been answered.
    /// </summary>
    public Request? Begin(in IncomingRequest request)
    {
        var now = clock.Monotonic();
        Threads?.Probe(now);
        var timeLeft = request.WaitedForUntil - now;
        if (timeLeft <= TimeSpan.Zero)
        {
            Expire(request);
        }
        else if (Running.TakeEarlyCancellation(request.Sink, request.Id))
        {
            request.Answer(AttemptReply.Rejected(Reason.Cancelled, "the caller canceled the request before the handler started."));
        }
        else
        {
            return new Request(request.Service, request.Key, request.Payload, timeLeft)
            {
                RequestId = request.CallersId,
                AttemptsId = request.RequestId,
                MayHaveRun = request.MayHaveRun || request.CallersId is not null,
                IsConfirmed = request.IsConfirmed,
                Metadata = request.Metadata,
            };
        }

        return null;
    }

    /// <summary>Whether the <see cref="OverloadRule"/> may reject a call. Background work and Mesh's own calls continue accepted work.</summary>
    public bool MayShed(in IncomingRequest request)
    {
        var isInternal = IsTyped && TypedCall.TryRead(request.Payload.Span, out var method, out _, out _)
            && (method.StartsWith("$"u8) || EventMethod.TopicOf(method) is not null);
        return !isInternal && request.Metadata is not { IsBackground: true } && !HasOwnFlowControl && Safeguards.IsOn(Safeguard.LoadShedding);
    }

    /// <summary>Whether a call that could start must be added to <see cref="Threads"/>.</summary>
    public bool MustWaitForThread(in IncomingRequest request) => Threads is { HoldsCalls: true } && MayShed(request);

    /// <summary>Returns the code that has ignored its deadline for at least a given time, including that of messages.</summary>
    public HungMethod[] ListHungFor(TimeSpan time)
    {
        var latest = clock.Monotonic() - time;
        return [.. Hangs.List().Concat(Keyed is { } keyed && keyed != this ? keyed.Hangs.List() : []).Where(hung => hung.Deadline <= latest)];
    }

    /// <summary>Names the code that handles a request, as the subject of a sentence.</summary>
    public string Describe(in IncomingRequest request) => IsTyped ? RunningMethod.DescribeCall(request.Payload.Span) : "the handler";

    /// <summary>Converts a handler's reply to the answer for its caller.</summary>
    public AttemptReply AnswerOf(in Reply reply) => AttemptReply.From(reply, maxPayloadBytes);

    /// <summary>Answers with a handler's exception. Its message isn't sent: it may contain what callers must not see.</summary>
    public static void Fail(in IncomingRequest request, Exception fault) => request.Answer(AnswerOf(fault));

    /// <summary>Converts a handler's exception to the answer for its caller.</summary>
    public static AttemptReply AnswerOf(Exception fault) => RetryLaterRules.Unwrap(fault) is MeshException error
        ? AttemptReply.Thrown(error)
        : AttemptReply.Failed(Reason.HandlerThrew, $"the handler threw {ThrownText.Of(fault)}");

    /// <summary>Whether a handler refuses its request with an exception: that is a reply, and no fault of the handler.</summary>
    public static bool IsRefusal(Exception fault) =>
        RetryLaterRules.Unwrap(fault) is MeshException { IsRefusal: true } or MeshException { Call: null, RetryLaterDelay: not null };

    /// <summary>Whether a run was of use to its caller. A commit gives up shortly before the deadline, when the token is not yet canceled.</summary>
    public static bool IsUseful(in AttemptReply answer, bool isCanceled) => !isCanceled && answer.Reason != Reason.StoreUnavailable;

    /// <summary>Whether an exception reports a cancellation, or wraps one that does.</summary>
    public static bool IsCancellation(Exception? fault) => fault.GetChain().Any(link => link is OperationCanceledException);

    /// <summary>The answer to a request that waited in a queue past its deadline.</summary>
    public static AttemptReply Expired { get; } =
        AttemptReply.Rejected(Reason.Expired, "the deadline passed before the handler started. The request did not run.");

    /// <summary>The answer of a handler that ended because it was cancelled.</summary>
    /// <param name="deadline">When its last caller stopped waiting.</param>
    public AttemptReply InterruptedAt(TimeSpan deadline) =>
        deadline <= clock.Monotonic() ? AttemptReply.DeadlineExceeded : AttemptReply.Cancelled;

    /// <summary>Logs a hung call that keeps no key waiting, and raises the alarm for it.</summary>
    protected void ReportHungCall(RunningRequest running, ThrottledLog log)
    {
        var hung = new HungMethod(Describe(running.Request), running.Request.Key, running.Deadline, () => running.HasEnded);
        Hangs.TryAdd(running, hung);
        if (LacksProcessor())
        {
            log.Of(Definition.Name).RequestsStarved(Definition.Name);
        }
        else
        {
            log.Of($"{Definition.Name} {hung.Name}").CallHangs(hung.Name, Definition.Name, hung.Key);
        }
    }

    /// <summary>Answers that the deadline passed in a queue.</summary>
    protected static void Expire(in IncomingRequest request) => request.Answer(Expired);

    /// <summary>Answers that this node takes no new work, so that the request is sent to another.</summary>
    protected static void Refuse(in IncomingRequest request) =>
        request.Answer(AttemptReply.Rejected(
            Reason.Draining, $"this node is draining, and accepts no new requests for '{request.Service}'."));

    /// <summary>Answers that a bounded queue is full.</summary>
    protected static void Overload(in IncomingRequest request, string what) =>
        request.Answer(AttemptReply.Overloaded(what, RetryAfter));
}
