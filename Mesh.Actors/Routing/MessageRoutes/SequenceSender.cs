using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh.Routing;

/// <summary>Sends the waiting messages of a stored key as a <see cref="CallSequence"/>. Only the key's running message may call it.</summary>
internal sealed class SequenceSender(RouteSender sender, KeyQueues queues)
{
    private volatile bool _isUnsupported;

    /// <summary>Returns whether a message can begin a sequence.</summary>
    public bool MayBegin(RoutedCall first) => !_isUnsupported && first is { Rule.WasOneCall: true, Mesh: null or { MayJoinSequence: true } }
        && sender.LastOffered is { IsDurable: true } && queues.HasWaiting(first.Key);

    /// <summary>Gives the first message and some of the messages behind it their results. A message without a result is sent in its turn.</summary>
    public async Task SendAsync(RoutedCall first)
    {
        var members = Collect(first);
        if (members.Count < 2)
        {
            return;
        }

        BackgroundFlow.Enter();
        var payload = CallSequence.ToPayload(members.Select(member => member.Held.Result.Payload));
        members.ForEach(member => member.Result = RequestResults.SequenceInFlight);
        var result = await sender.SendAsync(new(first.Key, payload, new() { Context = members[0].Held.Result.Options.Context }), default)
            .ConfigureAwait(false);
        var results = result is { IsReplied: true } ? result.Value.Payload : default;
        _isUnsupported |= results.Span.SequenceEqual(CallSequence.Unsupported.Span);
        var hasFailed = results.IsEmpty;
        foreach (var member in members)
        {
            member.RunsAlone = hasFailed;
            member.Result = result?.Outcome == Outcome.Unknown ? result : null;
            if (ByteParts.TryTake(ref results, out var own))
            {
                member.Result = result!.Value with { Payload = own };
            }
        }
    }

    /// <summary>Runs the delegates of the messages up to their calls. No delegate begins while an earlier one may have more to do.</summary>
    private List<RouteMesh> Collect(RoutedCall first)
    {
        var (members, bytes) = (new List<RouteMesh>(), 0);
        foreach (var call in queues.Peek(first.Key, CallSequence.MaxCalls - 1).Prepend(first))
        {
            if (call is not RoutedCall { Rule.WasOneCall: true } message || message.Begin(holdsFirstCall: true) is not { MayJoinSequence: true } mesh)
            {
                break;
            }

            var request = mesh.Held.Result;
            bytes += request.Payload.Length;
            if (bytes > CallSequence.MaxBytes || (members.Count > 0 && request.Options.Context != members[0].Held.Result.Options.Context))
            {
                break;
            }

            members.Add(mesh);
        }

        return members;
    }
}
