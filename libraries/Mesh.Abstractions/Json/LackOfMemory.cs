namespace Mesh.TypedServices;

/// <summary>Recognizes a lack of memory, which says nothing about the value that was being read or written.</summary>
internal static class LackOfMemory
{
    /// <summary>Serializers, converters and reflection may wrap the exception.</summary>
    public static bool Caused(Exception? exception) => exception.GetChain().Any(link => link is OutOfMemoryException);
}
