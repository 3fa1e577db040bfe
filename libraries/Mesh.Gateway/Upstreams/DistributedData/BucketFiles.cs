using System.Buffers.Binary;
using System.IO.Hashing;
using System.Text;

namespace Mesh.Upstreams;

/// <summary>
/// Stores buckets of the distributed data in a directory, one file each. If the process or the machine stops during a write, the
/// file is either the new one or the previous one, never a part. For a single writer.
/// </summary>
internal sealed class BucketFiles(string directory)
{
    /// <summary>The extension of a bucket's file.</summary>
    public const string Extension = ".bucket";

    private const int HeaderBytes = sizeof(ulong) + sizeof(int);
    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <summary>Writes a bucket, replacing the previous file.</summary>
    /// <exception cref="IOException">It can't be written; the previous file is unchanged.</exception>
    public void Write(string key, in StoredBucket bucket)
    {
        Directory.CreateDirectory(directory);
        var manifest = Strict.GetBytes(bucket.Manifest);
        var bytes = new byte[HeaderBytes + (2 * sizeof(int)) + manifest.Length + bucket.Bytes.Length];
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(HeaderBytes), bucket.SerializerId);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(HeaderBytes + sizeof(int)), manifest.Length);
        manifest.CopyTo(bytes, HeaderBytes + (2 * sizeof(int)));
        bucket.Bytes.CopyTo(bytes, bytes.Length - bucket.Bytes.Length);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(sizeof(ulong)), bytes.Length - HeaderBytes);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, XxHash3.HashToUInt64(bytes.AsSpan(sizeof(ulong))));

        var (path, next) = (PathOf(key), PathOf(key) + ".next");
        using (var file = new FileStream(next, FileMode.Create, FileAccess.Write, FileShare.None))
        {
            file.Write(bytes);
            file.Flush(flushToDisk: true);
        }

        File.Move(next, path, overwrite: true);
    }

    /// <summary>The keys of all stored buckets.</summary>
    /// <exception cref="IOException">The directory can't be read.</exception>
    public IEnumerable<string> Keys() => Directory.Exists(directory)
        ? Directory.EnumerateFiles(directory, "*" + Extension).Select(path => Path.GetFileNameWithoutExtension(path))
        : [];

    /// <summary>Reads a bucket.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    /// <exception cref="IOException">It can't be read.</exception>
    public StoredBucket Read(string key)
    {
        var bytes = File.ReadAllBytes(PathOf(key));
        if (bytes.Length < HeaderBytes + (2 * sizeof(int))
            || BinaryPrimitives.ReadInt32LittleEndian(bytes.AsSpan(sizeof(ulong))) != bytes.Length - HeaderBytes
            || BinaryPrimitives.ReadUInt64LittleEndian(bytes) != XxHash3.HashToUInt64(bytes.AsSpan(sizeof(ulong))))
        {
            throw new InvalidDataException($"{PathOf(key)} is damaged: its checksum does not match.");
        }

        var manifest = BinaryPrimitives.ReadInt32LittleEndian(bytes.AsSpan(HeaderBytes + sizeof(int)));
        var start = HeaderBytes + (2 * sizeof(int));
        return new(
            BinaryPrimitives.ReadInt32LittleEndian(bytes.AsSpan(HeaderBytes)),
            Strict.GetString(bytes, start, manifest),
            bytes[(start + manifest)..]);
    }

    /// <summary>Renames the file of a damaged bucket, so that it is reported once and can still be examined.</summary>
    public void SetAside(string key) => File.Move(PathOf(key), PathOf(key) + ".damaged", overwrite: true);

    private string PathOf(string key) => Path.Combine(directory, key + Extension);
}

/// <summary>A serialized bucket.</summary>
internal readonly record struct StoredBucket(int SerializerId, string Manifest, byte[] Bytes);
