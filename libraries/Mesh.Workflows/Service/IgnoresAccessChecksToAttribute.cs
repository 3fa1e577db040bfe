namespace System.Runtime.CompilerServices;

/// <summary>Lets a generated assembly use the internal types of another assembly. The runtime recognizes it by its full name.</summary>
[AttributeUsage(AttributeTargets.Assembly, AllowMultiple = true)]
internal sealed class IgnoresAccessChecksToAttribute(string assemblyName) : Attribute
{
    public string AssemblyName => assemblyName;
}
