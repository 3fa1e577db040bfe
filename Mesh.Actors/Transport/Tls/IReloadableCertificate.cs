namespace Mesh.Transport;

/// <summary>A certificate, other than the node's own, that is reloaded when its files change. Thread-safe.</summary>
internal interface IReloadableCertificate
{
    /// <summary>Reads the files. If they can't be used, the last certificate stays in use.</summary>
    /// <returns>The certificate that is used from now on, null if it is the same as before; or why the files can't be used.</returns>
    (CertificateExpiry? Taken, string? Fault) Reload();
}
