namespace Mesh.Benchmarks.Contenders.Sockets;

/// <summary>The caller's side of a connection. Thread-safe.</summary>
internal interface IPeerConnection : IDisposable
{
    /// <summary>Sends a request; its reply ends the slot of this id.</summary>
    void Send(int id, string key, byte[] payload);
}
