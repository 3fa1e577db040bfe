using Akka.Actor;
using Mesh.Contracts;

namespace Mesh.Services;

/// <content>Requests that only read their key's state: they wait for no other request.</content>
internal sealed partial class KeyedHost
{
    private int _readers;
    private int _rowReads; // includes abandoned reads, until their methods end

    /// <summary>Number of read-only requests that were not abandoned.</summary>
    public int Readers => Volatile.Read(ref _readers);

    /// <summary>Answers reads from the keys' rows; null if only owners answer reads.</summary>
    public IRowReader? RowReader { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>
    /// Whether further reads must go to their owners. A read from a row counts against no limit of its key, so the slow or hung reads of one key
    /// could otherwise fill the service's queue, and abandoned reads would have no limit at all.
    /// </summary>
    private bool HasTooManyRowReads => Volatile.Read(ref _rowReads) >= Definition.SideWorkLimit;

    /// <summary>Returns why this node's <see cref="RowReader"/> must not be used now; null if it may be.</summary>
    public string? FindRowReadObstacle(IRowReader reader)
    {
        if (_isDraining || IsSuspended || MissingStore is not null || Strict is null or { StandsAside: true })
        {
            return "this node is starting, is stopping or stands aside";
        }

        return HasTooManyRowReads
            ? $"this node is already answering {Definition.SideWorkLimit} reads from rows (a quarter of queue-limit, and at most 1024)"
            : reader.FindObstacle();
    }

    /// <summary>A read-only request may always be abandoned: it counts against its key's limit until it ends.</summary>
    public bool MayAbandon() => true;

    public void OnAbandoned(in IncomingRequest request, in AttemptReply answer)
    {
        TurnAway(request, answer);
        OnReaderEnded();
    }

    public void OnAbandonedEnded()
    {
    }

    public void OnHung(RunningRequest request) => ReportHungCall(request, Log);

    /// <summary>Runs a read in a temporary activation, which other requests do not share.</summary>
    private void AcceptRowRead(in IncomingRequest request)
    {
        if (RowReader is not { } reader || _isDraining || HasTooManyRowReads || reader.Classify(request.Payload.Span) != RequestKind.ReadOnlyCall)
        {
            request.Answer(Moved);
        }
        else if (TryEnterQueue(request))
        {
            var activation = new Activation(request.Key!, position: 0, limit: 1, Now) { HangWatch = HangWatch, IsDetached = true, Handler = reader };
            TryRead(activation, request, RequestKind.ReadOnlyCall, runsHere: !request.MustNotBlockThread);
        }
    }

    /// <summary>Runs a request that changes nothing, or answers it if too many do; false if the key is stopping.</summary>
    private bool TryRead(Activation activation, in IncomingRequest request, RequestKind kind, bool runsHere)
    {
        if (CallCycle.IsEndless(request))
        {
            TurnAway(request, CallCycle.AnswerToEndless(request));
            return true;
        }

        Interlocked.Increment(ref _readers); // before it enters, so that a drain that has closed the activation sees it
        switch (activation.TryEnterInterleaved())
        {
            case Entry.Full:
                OnReaderEnded();
                RejectFull(request);
                return true;
            case Entry.Closed:
                OnReaderEnded();
                return false;
        }

        if (request.ReadsRow)
        {
            Interlocked.Increment(ref _rowReads);
        }

        var call = new KeyedCall(request, this, activation, kind);
        if (request.IsConfirmed
            || Strict is not { NeedsConfirmation: true } keys
            || !activation.Handler.AnswersFromMemory(kind)
            || !keys.TryAwaitVoters(call))
        {
            Run(call, runsHere);
        }

        return true;
    }

    private void OnReaderEnded()
    {
        if (Interlocked.Decrement(ref _readers) == 0 && _isDraining)
        {
            Owner?.Tell(KeyedServiceActor.ReadersEnded.Instance, ActorRefs.NoSender);
        }
    }
}
