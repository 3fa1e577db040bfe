namespace Mesh.FailureDetection;

/// <summary>What a replica tells a peer about the connections to that peer. The values are a wire format.</summary>
internal enum Reach : byte
{
    Reached = 0,

    /// <summary>The sender, or a third replica that the sender hears, cannot reach the peer's data port.</summary>
    Unreached = 1,

    /// <summary>The peer and a third replica cannot reach each other, although the sender hears both.</summary>
    CutOff = 2,
}
