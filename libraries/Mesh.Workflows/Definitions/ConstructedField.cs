using System.Reflection;
using Microsoft.Extensions.Logging;

namespace Mesh.Workflows;

/// <summary>A field of a workflow object as its constructor has left it. The method may assign the field another value later.</summary>
/// <param name="Field">The field.</param>
/// <param name="Value">The value that the constructor has assigned.</param>
/// <param name="Parts">The fields of the value, if it belongs to one of the application's own types.</param>
internal sealed record ConstructedField(FieldInfo Field, object Value, IReadOnlyList<ConstructedField> Parts)
{
    /// <summary>Returns the fields whose values the constructor may have derived from its dependencies.</summary>
    public static IReadOnlyList<ConstructedField> Read(object owner, object?[] dependencies, int depth = ApplicationObjects.MaxDepth)
    {
        var fields = new List<ConstructedField>();
        foreach (var field in ApplicationObjects.GetFields(owner.GetType()))
        {
            if ((field.FieldType.IsValueType && !ApplicationObjects.IsTransparent(field.FieldType))
                || field.GetValue(owner) is not { } value
                || value is string or Delegate or ILogger
                || dependencies.Contains(value, ReferenceEqualityComparer.Instance))
            {
                continue;
            }

            var hasParts = depth > 1 && ApplicationObjects.IsTransparent(value.GetType());
            fields.Add(new(field, value, hasParts ? Read(value, dependencies, depth - 1) : []));
        }

        return fields;
    }
}
