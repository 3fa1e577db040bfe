using System.Net;
using System.Text;

namespace Mesh.Identity;

/// <summary>
/// A secret for one <c>pbm</c> handshake, in a file that only the node's operating-system user can read. A client that knows the secret
/// runs as that user, or as an administrator. Disposing deletes the file.
/// </summary>
internal sealed class LocalSecret : IDisposable
{
    /// <summary>Stays writable in a container with a read-only root file system, and systemd's <c>PrivateTmp</c> does not hide it.</summary>
    private const string SharedMemory = "/dev/shm";

    private readonly string _secret = AccessToken.New();
    private readonly FileStream _file;

    /// <summary>Creates the file.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">The directory is not writable.</exception>
    public LocalSecret()
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            Share = FileShare.Read,
            Options = FileOptions.DeleteOnClose,
            BufferSize = 0,
        };
        if (!OperatingSystem.IsWindows()) // on Windows, the temporary directory belongs to the user
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        _file = new(GetPath(Id), options);
        try
        {
            _file.Write(Encoding.ASCII.GetBytes(_secret));
        }
        catch (IOException)
        {
            _file.Dispose();
            throw;
        }
    }

    /// <summary>Names the file. The node sends no path, so that a false node cannot make a client read another file.</summary>
    public Guid Id { get; } = Guid.NewGuid();

    /// <summary>Returns the path of a secret's file.</summary>
    public static string GetPath(Guid id) =>
        Path.Combine(OperatingSystem.IsLinux() && Directory.Exists(SharedMemory) ? SharedMemory : Path.GetTempPath(), $"mesh-pbm-{id:N}");

    /// <summary>Reads a secret, and returns the proof for the node at an endpoint; null if this user cannot read the secret.</summary>
    public static string? TryProve(Guid id, EndPoint? node)
    {
        try
        {
            using var file = new FileStream(GetPath(id), FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            Span<byte> secret = stackalloc byte[128];
            return CreateProof(Encoding.ASCII.GetString(secret[..file.Read(secret)]), node);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Whether a client has read the secret. Each secret gets one attempt, so the comparison's timing reveals nothing.</summary>
    public bool IsProvenBy(string? proof, EndPoint? node) => proof == CreateProof(_secret, node);

    public void Dispose() => _file.Dispose();

    /// <summary>The proof covers the endpoint, so that a false node on another port cannot pass it on to the real node.</summary>
    private static string CreateProof(string secret, EndPoint? node)
    {
        var endpoint = node is IPEndPoint { Address.IsIPv4MappedToIPv6: true } mapped ? new IPEndPoint(mapped.Address.MapToIPv4(), mapped.Port) : node;
        return AccessToken.HashOf($"{secret} {endpoint}");
    }
}
