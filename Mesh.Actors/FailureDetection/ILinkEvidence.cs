namespace Mesh.FailureDetection;

/// <summary>What a node knows about itself and other members, besides Akka's heartbeats. Members are named by their Akka address.</summary>
internal interface ILinkEvidence
{
    /// <summary>Whether this node's thread pool is starved.</summary>
    bool IsStarved { get; }

    /// <summary>The factor by which this node extends its waits, because it lacks processor time.</summary>
    int Doubt { get; }

    /// <summary>Returns how long the link to a member has been silent; null without a link.</summary>
    TimeSpan? GetSilence(string address);

    /// <summary>Returns whether a member reports a starved thread pool, and may stay a member without sending heartbeats.</summary>
    bool IsKeptWhileStarved(string address);

    /// <summary>Returns whether a refused certificate separates this node from a member, and the node at fault can still leave.</summary>
    bool IsInDispute(string address);

    /// <summary>Returns whether a member has a recent row in the node table, and its port has not refused a connection.</summary>
    bool WritesItsRow(string address);

    /// <summary>Returns whether a replica has just joined, its port has not refused a connection, and its link has not fallen silent.</summary>
    /// <remarks>False while any member is unreachable, because the resolver must see the whole of a partition.</remarks>
    bool IsStarting(string address, TimeSpan maxSilence);
}
