namespace Mesh.Storage;

/// <summary>
/// The store can't be used, or does not accept a key. Another try would end the same way. The message says why, for people.
/// </summary>
internal sealed class StoreRefusedException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>The store could not be reached in time, or too many wait for it. Nothing was changed that matters to others.</summary>
internal sealed class StoreUnavailableException(string message, Exception? inner = null) : Exception(message, inner);
