using Mesh.Membership;

namespace Mesh.Transport;

/// <summary>The link's part in leases: confirmation rounds, and the peer's answers as a voter.</summary>
internal sealed partial class Link
{
    /// <summary>Asks the peer to confirm this node's lease; false if it is not a voter, or there is no connection.</summary>
    /// <param name="round">See <see cref="ReadConfirmations"/>.</param>
    public bool TryAskVoter(long round)
    {
        if (Volatile.Read(ref _connection) is { } connection && plane.Leases.Voters.IndexOf(_address) != Quorum.None)
        {
            connection.Pings.SendRound(round);
            return true;
        }

        return false;
    }

    /// <summary>Writes a ping on this thread. Only for replicas, which ignore the pong, because no peer is their voter.</summary>
    public void PingNow() => Volatile.Read(ref _connection)?.Pings.SendRound(0);

    public void OnPong(TimeSpan now, TimeSpan roundTrip, in VoterAnswer answer)
    {
        lock (_gate)
        {
            _monitor?.PongReceived(now, roundTrip);
        }

        if (plane.Leases.Voters.IndexOf(_address) is var voter && voter != Quorum.None)
        {
            ApplyAnswer(voter, now, now - roundTrip, answer);
            if (!answer.Silent.IsEmpty)
            {
                plane.Leases.Silences.Add(voter, answer.Silent, now - roundTrip, now);
            }
        }
    }

    public List<IThreadPoolWorkItem>? OnConfirmation(TimeSpan now, long round, in VoterAnswer answer)
    {
        if (plane.Leases.Voters.IndexOf(_address) is var voter && voter != Quorum.None)
        {
            ApplyAnswer(voter, now, sentAt: null, answer); // first, because it may start a new epoch
            return plane.Leases.Confirmations.OnAnswer(voter, round, answer.IsGranted);
        }

        return null;
    }

    private void ApplyAnswer(int voter, TimeSpan now, TimeSpan? sentAt, in VoterAnswer answer)
    {
        if (answer.IsGranted)
        {
            var series = answer.Grant is { Series: > 0 } grant && !plane.Leases.TrustsClock
                ? new SeriesOfVoter(Identity, grant.Series)
                : null;
            plane.Leases.Own.Granted(voter, sentAt ?? TimeSpan.MinValue, now, series);
        }
        else if (answer.Grant is { } refusal && !plane.Leases.TrustsClock)
        {
            plane.Leases.Own.Refused(voter, refusal.SilentFor, now);
        }
    }
}
