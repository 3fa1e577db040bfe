namespace Mesh.Transport;

/// <summary>A thread's turn to read a connection, while it works on what it has received. Thread-safe.</summary>
internal interface IReadingTurn
{
    /// <summary>Hands reading over to another thread; does nothing if that has happened already.</summary>
    void PassOn();
}
