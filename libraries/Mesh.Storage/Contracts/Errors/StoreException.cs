namespace Mesh.Storage;

/// <summary>
/// The store cannot be used, or does not accept a key. A retry would fail in the same way. The message explains the reason to the user.
/// </summary>
internal sealed class StoreRefusedException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>
/// The store could not be reached in time, or too many operations are waiting. The operation has changed nothing that other callers depend
/// on.
/// </summary>
internal class StoreUnavailableException(string message, Exception? inner = null) : Exception(message, inner);
