using System.IO.Hashing;
using System.Security.Cryptography;
using System.Text;
using System.Text.Unicode;
using Mesh.Contracts;
using Mesh.Storage;

namespace Mesh.TypedServices;

/// <summary>What a request's reply is stored under, so that a repeated one is recognised on any node.</summary>
/// <param name="Id">A hash of service, key and request id. A cryptographic one: callers choose these texts.</param>
/// <param name="Digest">A hash of the payload.</param>
internal readonly record struct RequestMark(Guid Id, long Digest)
{
    /// <summary>Returns the mark of a request; null if it has no id.</summary>
    /// <param name="key">The key.</param>
    /// <param name="request">The request.</param>
    /// <param name="isChange">
    /// Whether the request changed something. If a service sent it, the next run of that service finds this reply again. The reply to a
    /// request that changed nothing is valid for the same run only: the next run may succeed.
    /// </param>
    public static RequestMark? Of(in DurableKey key, in Request request, bool isChange)
    {
        if (request.AttemptsId is not { } id)
        {
            return null;
        }

        id = isChange ? CallingRequest.CallOf(id) ?? id : id;

        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        Span<byte> text = stackalloc byte[512];
        if (Utf8.TryWrite(text, $"{key.Service}\0{id}\0{key.Key}", out var bytes)) // neither service nor id can have a \0
        {
            SHA256.HashData(text[..bytes], hash);
        }
        else
        {
            SHA256.HashData(Encoding.UTF8.GetBytes($"{key.Service}\0{id}\0{key.Key}"), hash);
        }

        return new(new Guid(hash[..16]), (long)XxHash3.HashToUInt64(request.Payload.Span));
    }
}
