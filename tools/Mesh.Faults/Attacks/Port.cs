namespace Mesh.Faults.Attacks;

/// <summary>A port of a node that strangers can reach.</summary>
internal enum Port
{
    /// <summary>Akka's remoting, with TLS.</summary>
    Control,

    /// <summary>The links between nodes, with TLS.</summary>
    Data,

    /// <summary>The port for pbm, with TLS outside the loopback.</summary>
    Pbm,

    /// <summary>The HTTP gateway.</summary>
    Gateway,
}
