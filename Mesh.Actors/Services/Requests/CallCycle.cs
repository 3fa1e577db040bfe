using Mesh.Contracts;

namespace Mesh.Services;

/// <summary>The answers to requests that wait for themselves, and so would never end.</summary>
internal static class CallCycle
{
    /// <summary>How many sweeps in a row must find a cycle if the caller's method awaits something. It may be about to return.</summary>
    public const int SweepsWhileAwaiting = 2;

    /// <summary>
    /// The same for a method that has not awaited anything: half a second. Such a method rarely waits for the call. More often, the JIT
    /// compiler or a processor quota delays it.
    /// </summary>
    public const int SweepsWhileSynchronous = 10;

    /// <summary>More would not fit into a reply.</summary>
    private const int MaxNamed = 5;

    /// <summary>
    /// How many calls of one key may wait for a read of the same key. More than that is taken for an endless recursion. Other nodes know
    /// the last <see cref="CallChain.MaxLength"/> calls, so they detect cycles of up to five keys.
    /// </summary>
    private const int MaxRounds = 3;

    /// <summary>Whether a request that need not wait for its key's actor is part of an endless recursion.</summary>
    public static bool IsEndless(in IncomingRequest request)
    {
        var rounds = 0;
        for (var call = request.Chain; call is not null; call = call.Caller)
        {
            rounds += call.Key == request.Key && call.Service == request.Service ? 1 : 0;
        }

        return rounds >= MaxRounds;
    }

    /// <summary>The answer to such a request.</summary>
    public static AttemptReply AnswerToEndless(in IncomingRequest request) => AttemptReply.Rejected(
        Reason.CallCycle, $"endless recursion: these calls form a cycle, and each call waits for the next. {Describe(request)}");

    /// <summary>The answer to a request that waits for an actor which waits for that request.</summary>
    /// <param name="request">The request.</param>
    /// <param name="hasReaders">Whether some requests of the service need not wait, see <see cref="IKeyHandler"/>.</param>
    public static AttemptReply AnswerTo(in IncomingRequest request, bool hasReaders = false) => AttemptReply.Rejected(
        Reason.CallCycle,
        hasReaders
            ? $"deadlock: the target key is waiting for this call. Call a [ReadOnly] method, or pass the data as an argument. "
              + $"{Describe(request)}"
            : $"deadlock: the target actor is waiting for this request. Let that actor reply first, or move the shared data to a separate "
              + $"actor. {Describe(request)}");

    /// <summary>Names a key of a service, shortened so that it fits into a reply.</summary>
    public static string NameOf(string service, string key) => NameSyntax.DescribeKey(service, key);

    /// <summary>Names the calls from the one of the request's own actor to the request.</summary>
    private static string Describe(in IncomingRequest request)
    {
        var names = new List<string> { NameOf(request.Service, request.Key!) };
        for (var call = request.Chain; call is not null; call = call.Caller)
        {
            names.Add(NameOf(call.Service, call.Key));
            if (names[^1] == names[0])
            {
                break;
            }
        }

        names.Reverse();
        if (names.Count > MaxNamed)
        {
            names.RemoveRange(2, names.Count - MaxNamed + 1);
            names.Insert(2, "…");
        }

        return $"Call chain: {string.Join(" → ", names)}.";
    }
}
