using Mesh.Contracts;

namespace Mesh.Transport;

/// <summary>Events of a connection, for the link that owns it. Called from I/O threads.</summary>
internal interface ILinkEvents
{
    /// <summary>The peer's name, for log messages.</summary>
    string PeerName { get; }

    /// <summary>Called once for each frame that has anything but a status.</summary>
    void OnReceived(TimeSpan now);

    /// <summary>Called when a pong is received.</summary>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="roundTrip">Time since its ping was sent.</param>
    /// <param name="answer">The peer's answer as a voter.</param>
    void OnPong(TimeSpan now, TimeSpan roundTrip, in VoterAnswer answer);

    /// <summary>Called when a voter has answered whether it grants this node its lease.</summary>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="round">The number of the round in which it was asked.</param>
    /// <param name="answer">Its answer.</param>
    /// <returns>The work that waited for this answer, to be run after the read; null for none.</returns>
    List<IThreadPoolWorkItem>? OnConfirmation(TimeSpan now, long round, in VoterAnswer answer);

    /// <summary>Called when the peer reports that the cluster has removed this incarnation.</summary>
    void OnRemoved(string refusal);

    /// <summary>Called when the answer to an attempt is received, perhaps too late.</summary>
    /// <param name="id">The attempt's id.</param>
    /// <param name="answer">The answer.</param>
    /// <param name="ended">Receives the request if the answer ends it; runs after the read.</param>
    void OnAnswer(ulong id, in AttemptReply answer, ReplyBatch ended);

    /// <summary>Called when the connection is lost; nothing is published on it any more.</summary>
    void OnLost(OutboundLink connection, string cause);
}
