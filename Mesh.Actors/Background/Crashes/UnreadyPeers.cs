namespace Mesh.Background;

/// <summary>Remembers the round in which each other node stopped being ready. Not thread-safe.</summary>
/// <param name="rules">The time limits.</param>
internal sealed class UnreadyPeers(PaceRules rules)
{
    private Dictionary<string, TimeSpan> _since = [];
    private TimeSpan _observedAt;

    /// <summary>Notes the nodes that are not ready in a round. Returns the shortest of their times; null if all are ready.</summary>
    public TimeSpan? Observe(string[] peers, TimeSpan now)
    {
        _since = peers.ToDictionary(peer => peer, peer => _since.GetValueOrDefault(peer, now));
        _observedAt = now;
        return peers.Length == 0 ? null : now - _since.Values.Max();
    }

    /// <summary>
    /// Called when rounds begin again. A node may have been ready in between, so its time starts again. The exception is a node whose wait
    /// was over a moment ago, because a step that has waited for its limit since then must not wait for that node again.
    /// </summary>
    public void Resume(TimeSpan now) =>
        _since = _since.Where(peer => now - _observedAt < rules.MaxWait && _observedAt - peer.Value >= rules.Wait).ToDictionary();
}
