using Mesh.Contracts;
using Mesh.Services;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>Finds out in one round trip which of a key's waiting calls have no stored reply. Not thread-safe.</summary>
/// <remarks>
/// The result is valid for one batch, because the batch has the key's turn, and its commit fails if another node has claimed the key.
/// </remarks>
internal sealed class AbsentReplies(StateStore store, DurableKey key, SharedTurn turn)
{
    private readonly Dictionary<string, bool> _isAbsent = new(StringComparer.Ordinal); // by request ID

    /// <summary>Returns true if a request certainly has no stored reply. Otherwise the request needs its own lookup.</summary>
    public async ValueTask<bool> ContainsAsync(string requestId, StoreDeadline deadline)
    {
        if (_isAbsent.TryGetValue(requestId, out var isAbsent))
        {
            return isAbsent;
        }

        var requests = turn.GetWaiting(BatchRules.MaxCalls)
            .Where(call => call.Request.MayHaveRun || call.Request.CallersId is not null)
            .Select(call => call.Request.RequestId)
            .Append(requestId)
            .OfType<string>()
            .Select(id => (Id: id, ReplyIds: GetReplyIds(ParsedRequestId.Parse(id))))
            .ToArray();
        try
        {
            var stored = await store.FindReplyIdsAsync([.. requests.SelectMany(request => request.ReplyIds)], deadline.Token)
                .ConfigureAwait(false);
            foreach (var (id, replyIds) in requests)
            {
                _isAbsent[id] = !replyIds.Any(stored.Contains);
            }

            return _isAbsent[requestId];
        }
        catch (Exception exception) when (exception is StoreRefusedException or StoreUnavailableException)
        {
            return false; // the request's own lookup reports the failure
        }
    }

    private Guid[] GetReplyIds(in ParsedRequestId id)
    {
        var changeReplyId = ReplyKey.Create(key, id, payload: default, isChange: true).Id;
        return id.IsNestedCall ? [changeReplyId, ReplyKey.Create(key, id, payload: default, isChange: false).Id] : [changeReplyId];
    }
}
