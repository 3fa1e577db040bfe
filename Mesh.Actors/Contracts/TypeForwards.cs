using System.Runtime.CompilerServices;
using Mesh;

// Assemblies that were compiled against earlier releases look for these types here.
#pragma warning disable RS0026 // IMailbox gives the reason for its overloads.
[assembly: TypeForwardedTo(typeof(IMailbox<>))]
#pragma warning restore RS0026
[assembly: TypeForwardedTo(typeof(IMesh))]
[assembly: TypeForwardedTo(typeof(IMessages))]
[assembly: TypeForwardedTo(typeof(MeshEvent<>))]
[assembly: TypeForwardedTo(typeof(MeshException))]
[assembly: TypeForwardedTo(typeof(MeshFormatAttribute))]
[assembly: TypeForwardedTo(typeof(MeshMethodAttribute))]
[assembly: TypeForwardedTo(typeof(MeshServiceAttribute))]
[assembly: TypeForwardedTo(typeof(MeshTopicAttribute))]
[assembly: TypeForwardedTo(typeof(MissedEvents))]
[assembly: TypeForwardedTo(typeof(OnAttribute<>))]
[assembly: TypeForwardedTo(typeof(Outcome))]
[assembly: TypeForwardedTo(typeof(ReadOnlyAttribute))]
[assembly: TypeForwardedTo(typeof(Reason))]
[assembly: TypeForwardedTo(typeof(RequestKey))]
#pragma warning disable RS0041 // The compiler generates Equals and ToString of a record struct without nullable annotations.
[assembly: TypeForwardedTo(typeof(RequestOptions))]
[assembly: TypeForwardedTo(typeof(RequestResult))]
#pragma warning restore RS0041
[assembly: TypeForwardedTo(typeof(TopicListenOptions))]
