namespace Mesh.Background;

/// <summary>Tells which keys of a service would only delete themselves if they were woken. Another package registers it. Pure.</summary>
internal interface IKeyRetention
{
    string Service { get; }

    /// <summary>The minimum time between the last change of a key and its deletion.</summary>
    TimeSpan KeepFor { get; }

    /// <summary>Returns whether a key's time has passed. Returns false for a state that this version cannot read.</summary>
    bool HasExpired(byte[] state, DateTimeOffset now);
}
