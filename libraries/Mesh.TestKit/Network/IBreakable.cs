namespace Mesh.TestKit.Network;

/// <summary>A connection that a test can break.</summary>
internal interface IBreakable
{
    /// <summary>The nodes, by the ports of their control planes.</summary>
    (int One, int Other) Ends { get; }

    /// <summary>Breaks the connection, so that both sides notice. Safe to call more than once.</summary>
    void Break();
}
